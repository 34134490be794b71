namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Spaces the changes of the router by <paramref name="interval"/> on average, so that they are batched under load.
/// After a quiet time a few may follow each other at once, as when one task replaces another.
/// </summary>
internal sealed class BatchPacer(TimeSpan interval)
{
    private const int MaxBurst = 3;

    private TimeSpan _credit;

    /// <summary>The pause after a change.</summary>
    /// <param name="waited">How long there was nothing to do before it.</param>
    public TimeSpan NextPause(TimeSpan waited)
    {
        var available = TimeSpan.FromTicks(Math.Min((_credit + waited).Ticks, MaxBurst * interval.Ticks));
        var pause = available < interval ? interval - available : TimeSpan.Zero;
        _credit = available + pause - interval;
        return pause;
    }
}

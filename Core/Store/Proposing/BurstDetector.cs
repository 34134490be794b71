namespace SwarmOrleans.Store.Proposing;

/// <summary>Detects a burst of client writes, so that background writes can be batched with the next one.</summary>
internal sealed class BurstDetector(TimeProvider time)
{
    /// <summary>The most that lies between two of them, and so the most that others wait for the next one.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(5);

    private const int Steady = 4;

    private long _last;
    private int _row;

    /// <summary>True when the next one is to be expected within <see cref="MaxGap"/>.</summary>
    public bool IsSteady => _row >= Steady && time.GetElapsedTime(_last) < MaxGap;

    /// <summary>Such an entry is on its way.</summary>
    public void Note()
    {
        // Without time between them nothing is known of their bursts.
        _row = time.GetElapsedTime(_last) is var gap && gap > TimeSpan.Zero && gap < MaxGap ? _row + 1 : 0;
        _last = time.GetTimestamp();
    }
}

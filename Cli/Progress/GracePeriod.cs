namespace SwarmOrleans.Cli.Progress;

/// <summary>Tells a lasting condition from one that a poll has only caught in passing.</summary>
internal sealed class GracePeriod(TimeProvider time, TimeSpan length)
{
    private long? _since;

    /// <summary>Whether the condition has held at every poll for the whole period.</summary>
    public bool IsOver(bool holds)
    {
        if (!holds)
        {
            _since = null;
            return false;
        }

        _since ??= time.GetTimestamp();
        return time.GetElapsedTime(_since.Value) >= length;
    }
}

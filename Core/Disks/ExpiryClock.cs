namespace SwarmOrleans.Disks;

/// <summary>
/// The time by which files expire. It follows a jump of the wall clock into the future only after a day, so that a
/// clock that is briefly wrong deletes nothing. Not safe for concurrent use.
/// </summary>
public sealed class ExpiryClock(TimeProvider time)
{
    private static readonly TimeSpan MaxDrift = TimeSpan.FromHours(1);
    private static readonly TimeSpan Probation = TimeSpan.FromDays(1);

    private DateTimeOffset _trusted = time.GetUtcNow();
    private long _trustedAt = time.GetTimestamp();

    /// <summary>The wall clock, or what it would show without a recent jump.</summary>
    public DateTimeOffset Read()
    {
        var now = time.GetUtcNow();
        var elapsed = time.GetElapsedTime(_trustedAt);
        if (now - _trusted > elapsed + MaxDrift && elapsed < Probation)
        {
            return _trusted + elapsed;
        }

        _trusted = now;
        _trustedAt = time.GetTimestamp();
        return now;
    }
}

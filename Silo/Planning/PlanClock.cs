namespace SwarmOrleans.Silo.Planning;

/// <summary>A manually advanced clock, so that a dry run never waits.</summary>
internal sealed class PlanClock(DateTimeOffset start) : TimeProvider
{
    private readonly DateTimeOffset _start = start;
    private DateTimeOffset _now = start;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => _now;

    public override long GetTimestamp() => _now.Ticks;

    /// <summary>Goes on to a later time; an earlier one is passed over.</summary>
    public void Advance(DateTimeOffset to) => _now = to > _now ? to : _now;

    /// <summary>Goes back to the start.</summary>
    public void Restart() => _now = _start;
}

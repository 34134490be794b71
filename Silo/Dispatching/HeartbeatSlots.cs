namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Makes the heartbeats of many agents arrive in batches. A heartbeat that wakes the manager by itself, with cold
/// caches, costs several times as much as one that follows another.
/// </summary>
internal static class HeartbeatSlots
{
    private const int HeartbeatsPerSlot = 100;
    private const int MinHeartbeatsPerSlot = 10;
    private const int MinSlotsPerPeriod = 8;
    private const double JitterInSlots = 0.6;

    /// <summary>The period, moved by at most a seventh so that it ends where those of other agents end.</summary>
    /// <param name="period">The time until the next heartbeat.</param>
    /// <param name="now">The time on the manager's monotonic clock.</param>
    /// <param name="sessions">The manager's sessions.</param>
    /// <param name="random">Moves some agents to a neighbouring slot, so that merged batches part again.</param>
    public static TimeSpan Align(TimeSpan period, TimeSpan now, int sessions, Random random)
    {
        if (sessions < MinHeartbeatsPerSlot * MinSlotsPerPeriod)
        {
            return period;
        }

        // A power of two, so that the slots stay where they are while sessions come and go.
        var slots = Math.Max(MinSlotsPerPeriod, sessions / HeartbeatsPerSlot);
        var slot = 1L << (int)Math.Log2(Math.Max(1, period.Ticks / slots));
        var jitter = (long)(((2 * random.NextDouble()) - 1) * JitterInSlots * slot);
        var end = (now.Ticks + period.Ticks + jitter + (slot / 2)) / slot * slot;
        return TimeSpan.FromTicks(end - now.Ticks);
    }
}

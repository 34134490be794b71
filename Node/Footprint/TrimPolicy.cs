namespace SwarmOrleans.Daemon.Footprint;

/// <summary>How to return unused memory to the operating system.</summary>
internal enum Trim
{
    None,

    /// <summary>A background collection, which does not pause the process.</summary>
    Background,

    /// <summary>A blocking collection that releases all free space.</summary>
    Compact,
}

/// <summary>The process's memory, in bytes.</summary>
/// <param name="Allocated">All managed allocations since the start.</param>
/// <param name="Heap">Managed objects, garbage included.</param>
/// <param name="Resident">Resident memory without mapped files.</param>
internal readonly record struct MemorySample(long Allocated, long Heap, long Resident);

/// <summary>Decides when an idle process returns memory.</summary>
internal static class TrimPolicy
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // The pause grows with the heap, and must stay well below the shortest failure detection timeout.
    private const long MaxCompactedHeap = 96 << 20;
    private const long MaxIdleAllocation = 32 << 20;
    private const long MinGrowth = 3 << 20;

    /// <param name="previous">The sample one <see cref="Interval"/> ago.</param>
    /// <param name="now">The current sample.</param>
    /// <param name="trimmed">The resident memory after the last trim; 0 before the first.</param>
    /// <param name="last">The last trim.</param>
    public static Trim Decide(MemorySample previous, MemorySample now, long trimmed, Trim last)
    {
        if (now.Allocated - previous.Allocated > MaxIdleAllocation)
        {
            return Trim.None;
        }

        // The cost of a collection grows with the heap, so the gain must too.
        var growth = now.Resident - trimmed;
        if (now.Heap > MaxCompactedHeap)
        {
            return growth > trimmed / 10 ? Trim.Background : Trim.None;
        }

        var hasGrown = growth > Math.Max(MinGrowth, now.Heap / 4);
        return hasGrown || last == Trim.Background ? Trim.Compact : Trim.None;
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Watching;

/// <summary>The byte limit of a <see cref="WatchRing"/>. Sizes are those of encoded objects. Pure.</summary>
internal static class WatchBudget
{
    public const long MaxBytes = 8 << 20;

    /// <summary>The limit for recent changes, so that a large removal does not end the watches that keep up.</summary>
    public const long MaxBurstBytes = 128 << 20;

    /// <summary>The limit for old changes. Decoded, they take about ten times as much.</summary>
    public const long MaxOldBytes = 256 << 10;

    public static readonly TimeSpan BurstAge = TimeSpan.FromSeconds(5);

    /// <summary>A watcher that has lost its connection is back by then.</summary>
    public static readonly TimeSpan OldAge = TimeSpan.FromMinutes(2);

    /// <summary>Whether the oldest changes must go. A large state gets more, since starting over costs more.</summary>
    public static bool IsExceeded(long bytes, TimeSpan oldestAge, long stateSize) =>
        bytes > Math.Max(LimitAt(oldestAge), stateSize / 4);

    /// <summary>
    /// What only the ring keeps alive: the old objects. A new one is in the state, or is the old one of a later change.
    /// </summary>
    public static long SizeOf(IReadOnlyList<StoreChange> changes)
    {
        var bytes = 0L;
        HashSet<TaskSpec>? specs = null;
        for (var i = 0; i < changes.Count; i++)
        {
            var change = changes[i];
            if (change.Kind != ObjectKind.Task)
            {
                bytes += change.OldSize;
            }
            else if (change is { Action: ChangeAction.Remove, Old: SwarmTask { Spec: { } spec } })
            {
                // Apart from the spec that they share, tasks are small: the limit on changes bounds them.
                specs ??= new HashSet<TaskSpec>(ReferenceEqualityComparer.Instance);
                bytes += specs.Add(spec) ? spec.CalculateSize() : 0;
            }
        }

        return bytes;
    }

    private static long LimitAt(TimeSpan age)
    {
        if (age < BurstAge)
        {
            return MaxBurstBytes;
        }

        return age < OldAge ? MaxBytes : MaxOldBytes;
    }
}

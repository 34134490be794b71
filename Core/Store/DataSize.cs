using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store;

/// <summary>Measures how much a user's change adds to the state. The data limit is checked before proposing: a logged entry always applies.</summary>
public static class DataSize
{
    /// <summary>Bytes that a task counts for.</summary>
    public const long Task = 1024;

    // A service gets a new image, or a node a label, also when there is no room.
    private const long MaxSmallGrowth = 4096;

    /// <summary>Bytes of new objects and tasks, and those that updates add if they are many. What is removed is not taken off.</summary>
    public static long AddedBy(StoreTransaction transaction, StoreView view)
    {
        // The history of releases is bounded, and must not keep a fix from being deployed.
        var own = transaction.Writes.Where(
            w => w.Kind is not (ObjectKind.Release or ObjectKind.ReleaseSpecs or ObjectKind.StackOrder));
        return own.Sum(w => AddedBy(w.Item, w.Item is null ? null : view.Find(w.Kind, w.Id)));
    }

    private static long AddedBy(IStoreObject? item, IStoreObject? old)
    {
        var (growth, tasks) = (LengthOf(item) - LengthOf(old), Math.Max(0, ReplicasOf(item) - ReplicasOf(old)));
        return (item is not null && (old is null || growth > MaxSmallGrowth) ? growth : 0) + (tasks * Task);
    }

    // A service's previous spec is the cluster's own copy.
    private static long LengthOf(IStoreObject? item) =>
        item is IMessage message ? message.CalculateSize() - ((item as Service)?.PreviousSpec?.CalculateSize() ?? 0L) : 0;

    private static long ReplicasOf(IStoreObject? item) => (long)Math.Min((item as Service)?.Spec?.Replicated?.Replicas ?? 0, int.MaxValue);
}

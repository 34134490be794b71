using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>Which tasks the lock of a volume operation stops. Pure.</summary>
public static class VolumeLocks
{
    /// <summary>Tells the reconciler which tasks use a locked volume; null while nothing is locked.</summary>
    public static Func<SwarmTask, bool>? LockTest(StoreView view) => view is { LocalVolumes.ActiveOperations.Count: > 0 }
        ? task => LocalMounts.SourcesOf(task, view.Find<Node>(task.NodeId)).Any(volume => view.IsHeld(StoreKeys.VolumeLock(task.NodeId, volume)))
            && !view.LocalVolumes.ActiveOperations.All(o => Spares(o, task) || !view.Mounts(task, o))
        : null;

    /// <summary>Whether backups, and no other operation, have locked a task's local volumes.</summary>
    public static bool IsBeingBackedUp(StoreView view, SwarmTask task)
    {
        var locks = view.LocalVolumes.ActiveOperations
            .Where(operation => operation.IsLocking && operation.NodeIds.Contains(task.NodeId))
            .Where(operation => view.Mounts(task, operation))
            .ToList();
        return locks.Count > 0 && locks.TrueForAll(operation => operation.Type == VolumeOperation.Types.Type.Backup);
    }

    /// <summary>A backup leaves a stopped container as it is. The agent fails it if the container is started.</summary>
    internal static bool Spares(VolumeOperation operation, SwarmTask task) =>
        operation.Type == VolumeOperation.Types.Type.Backup
        && task.LivePhase() == ContainerLifecycle.Types.Phase.Stopped;

    internal static bool Mounts(this StoreView view, SwarmTask task, VolumeOperation operation) =>
        LocalMounts.SourcesOf(task, view.Find<Node>(task.NodeId)).Any(operation.Volumes.Contains);
}

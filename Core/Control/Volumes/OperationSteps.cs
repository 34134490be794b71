using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The phases of a volume operation that only wait (VOL-6 to VOL-8). Pure.</summary>
public static class OperationSteps
{
    /// <summary>A backup or restore whose manager has not written its row for this long is rolled back.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    internal static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(2);
    internal static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The operation's next state; equal to the current one while there is nothing to write.</summary>
    /// <param name="operation">The stored operation.</param>
    /// <param name="view">The cluster state.</param>
    /// <param name="unchangedFor">How long this leader has seen the same version of it.</param>
    public static VolumeOperation Next(VolumeOperation operation, StoreView view, TimeSpan unchangedFor)
    {
        return operation.Phase switch
        {
            Phase.Stopping => AwaitStop(operation, view, unchangedFor),
            Phase.Copying when unchangedFor > Lease => RolledBack(operation, "the manager that served it stopped responding"),
            Phase.Starting => MoveSwaps.AwaitTarget(view, AwaitStart(operation, view, unchangedFor), unchangedFor),
            _ => operation,
        };
    }

    /// <summary>Releases the locks and leaves the claims as they are.</summary>
    public static VolumeOperation RolledBack(VolumeOperation operation, string error) => new(operation) { Phase = Phase.Starting, Error = error, Note = "" };

    // A restore or claim may replace a dead node, whose tasks never report their end.
    private static VolumeOperation AwaitStop(VolumeOperation operation, StoreView view, TimeSpan waited)
    {
        var users = LocalVolumeQueries.UsersOf(view, operation)
            .Where(t => OperationPlans.CopyingNodes(operation).Contains(t.NodeId) || !TaskFacts.IsDown(view.Find<Node>(t.NodeId))).ToList();
        if (users.Count == 0)
        {
            return new(operation) { Phase = Phase.Copying, Note = "" };
        }

        var names = string.Join(", ", users.Select(LocalVolumeQueries.NameOf).Distinct().Order(StringComparer.Ordinal).Take(5));
        return waited > StopTimeout + users.Max(StopTimeOf)
            ? RolledBack(operation, $"{names} did not stop")
            : new(operation) { Note = $"waiting for {names} to stop", ServiceIds = { users.Select(t => t.ServiceId).Where(id => id.Length > 0).Except(operation.ServiceIds) } };
    }

    // A routed task may drain for one grace period before it gets its signal.
    internal static TimeSpan StopTimeOf(SwarmTask task) =>
        task.Spec.Container.StopGracePeriod.Or(TaskFacts.DefaultStopGrace) * (task.IsRouted() ? 2 : 1);

    private static bool IsStarting(VolumeOperation operation, SwarmTask task) =>
        task.Observed() is not (TaskState.Running or TaskState.Complete) && !VolumeLocks.Spares(operation, task);

    // A task that a backup has suspended stays RUNNING.
    private static bool IsResuming(VolumeOperation operation, SwarmTask task)
    {
        var isComingUp = task.Lifecycle() is { ConsecutiveFailures: 0 }
            && task.LivePhase() is ContainerLifecycle.Types.Phase.Restarting or ContainerLifecycle.Types.Phase.Starting;
        var isSuspended = task.IsSuspended || task.Lifecycle() is { IsSuspended: true };
        return operation.Type == Type.Backup && !task.HasEnded() && (isSuspended || isComingUp);
    }

    private static VolumeOperation AwaitStart(VolumeOperation operation, StoreView view, TimeSpan waited)
    {
        var home = operation.SourceNodeId.Length > 0 && (operation.Error.Length > 0 || operation.Type == Type.Backup) ? operation.SourceNodeId : operation.TargetNodeId;
        var task = operation.ServiceIds.SelectMany(view.Tasks.OfService)
            .Where(t => t.IsWanted() && (t.NodeId.Length == 0 || t.NodeId == home) && view.Mounts(t, operation))
            .Where(t => IsResuming(operation, t) || IsStarting(operation, t))
            .MinBy(t => t.Slot);
        if (task is null)
        {
            return new(operation) { Phase = Phase.Done, Note = "" };
        }

        // Ending a move now would let the task fail over to an empty volume.
        if (operation.Type == Type.Move && view.Find<Node>(home) is { } node && !TaskFacts.IsOpen(node))
        {
            return new(operation) { Note = $"waiting for node {node.DisplayName()}, which has the data, to be READY and ACTIVE" };
        }

        var failed = view.Tasks.OfService(task.ServiceId).FirstOrDefault(t => t.Slot == task.Slot && t.HasFailed() && t.Meta.CreatedAt >= operation.Meta.CreatedAt);
        var isSplit = view.LocalVolumes.ClaimsBy(task.ServiceAnnotations.Name).Any(c => c.Slot == task.Slot && c.NodeId != home && LocalMounts.SourcesOf(task, null).Contains(c.Volume));

        // Another task may have taken the reservations or host ports that the operation freed.
        var wouldLeave = task.NodeId.Length == 0 && VolumeDemand.PolicyOf(task.Spec, view.Cluster) == VolumeAffinity.Prefer && view.Find<Node>(home) is { } open && TaskFacts.IsOpen(open);
        var unmounted = LocalMounts.SourcesOf(task, null)
            .FirstOrDefault(source => view.LocalVolumes.Copy(home, source).IsUnmounted());
        var hasFailed = task.FailsRollout() && !IsResuming(operation, task);
        var cause = failed is not null ? $"it has ended: {failed.Status.Err}"
            : hasFailed ? $"it fails: {task.Lifecycle()?.LastExit?.Describe() ?? task.Status.Err}"
            : unmounted is not null ? $"the disk of {VolumeNames.TitleOf(unmounted)} is not mounted"
            : isSplit ? "it has data on another node"
            : operation.Type != Type.Move && TaskFacts.IsDown(view.Find<Node>(home)) ? $"node {view.NodeName(home)} is down"
            : waited > StartTimeout && !wouldLeave ? $"it is still {task.Observed().ToString().ToUpperInvariant()}"
            : null;
        var name = LocalVolumeQueries.NameOf(task);
        return cause is null ? new(operation) { Note = $"waiting for {name} to start" } : new(operation) { Phase = Phase.Done, Note = $"{name} is not running: {cause}" };
    }
}

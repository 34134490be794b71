using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

/// <summary>What a problem says about an assessed slot. Pure.</summary>
internal static class SlotCauses
{
    /// <summary>Why it is not ready, if that is more than a task that starts; else null.</summary>
    public static string? Cause(this SlotAssessment slot, StoreView view)
    {
        var task = slot.Task;
        var node = view.NodeName(task.NodeId);
        var failure = slot.LastFailure();
        var hadEnded = slot.Obstacle == SlotObstacle.NotRestarted && task.HasEndedItself();
        var isOnDownNode = task.NodeId.Length > 0 && TaskFacts.IsDown(view.Find<Node>(task.NodeId));
        var engine = view.Find<Node>(task.NodeId) is { } host ? NodeConditions.OfEngine(host) : null;
        return slot.Obstacle switch
        {
            SlotObstacle.EngineUnresponsive when engine is { IsStopped: true } => $"Docker is stopped on {node}",
            SlotObstacle.EngineUnresponsive =>
                $"the engine on {node} is not responding, so the state of its task is unknown",
            _ when isOnDownNode && !hadEnded && slot.IsFinal && view.Find<Node>(task.NodeId) is null =>
                "its node was removed, and the restart policy starts no other task",
            _ when isOnDownNode && TaskPhases.IsStranded(task) =>
                $"node {node} is down, and the restart policy starts no other task",
            _ when isOnDownNode && !hadEnded => $"node {node} is down",
            SlotObstacle.Unconfirmed => TaskPhases.WhyUnconfirmed(view.Find<Node>(task.NodeId)!),
            SlotObstacle.Predecessor or SlotObstacle.StartCommand => null,
            SlotObstacle.NoSuitableNode => slot.AwaitedVolumes(view)?.Cause ?? task.Status.Err,
            SlotObstacle.Network => task.Status.Err,
            SlotObstacle.VolumeLock => task.Status.Err,
            SlotObstacle.VolumeData or SlotObstacle.VolumeGuard => SlotData.Of(view, slot)?.Cause ?? task.Status.Err,
            SlotObstacle.Unhealthy => "its container fails its health check",
            SlotObstacle.Stopped when task.Lifecycle()?.LastExit?.Cause == ContainerExit.Types.Cause.EngineRestart =>
                "its container ended when its engine or machine restarted, and its restart policy does not start it",
            SlotObstacle.Stopped => "its container was stopped outside the swarm",
            SlotObstacle.Paused => "its container is paused",
            _ when slot is { IsFinal: true, IsOutdated: false } && task.HasEnded() =>
                $"its task has ended, and the restart policy starts no other{failure}",
            _ => failure.Length > 0 ? $"its task has failed{failure}" : null,
        };
    }

    /// <summary>Since when it is not ready. A task that is stopped or out of reach has last reported before.</summary>
    public static DateTimeOffset UnreadySince(this SlotAssessment slot, StoreView view)
    {
        var task = slot.Task;
        var since = task.IsWanted() || task.HasEnded() ? null : task.Meta?.UpdatedAt;
        if (slot.Phase == SlotPhase.Unknown && view.Find<Node>(task.NodeId) is { } node)
        {
            var reboots = slot.Obstacle == SlotObstacle.Unconfirmed || node.Status?.Unconfirmed?.IsShuttingDown == true;
            since = reboots ? node.Status!.Unconfirmed.Since : NodeConditions.OfEngine(node)?.Since;
            since ??= node.Meta?.UpdatedAt;
        }

        return since?.ToDateTimeOffset() > task.StateTime() ? since.ToDateTimeOffset() : task.StateTime();
    }

    /// <summary>The cluster volumes of a lost node that keep its task from being placed; null for none.</summary>
    public static LostAttachments? AwaitedVolumes(this SlotAssessment slot, StoreView view) =>
        slot.Obstacle == SlotObstacle.NoSuitableNode
            ? LostAttachments.Of(slot.Task, VolumeWarnings.InputOf(view))
            : null;

    /// <summary>What a task that starts is doing.</summary>
    public static string Progress(this SlotAssessment slot, StoreView view)
    {
        var task = slot.Task;
        if (slot.Phase == SlotPhase.Pending || task.HasEnded())
        {
            return "a task is waiting to be scheduled";
        }

        var where = $"a task is still starting on {view.NodeName(task.NodeId)}";
        if (task.Status.ClosedPorts is { } closed)
        {
            return $"{where}: {closed.Describe()}";
        }

        return task.Status.Err.Length > 0 ? $"{where}{ProblemTexts.TaskError}{task.Status.Err}" : where;
    }

    /// <summary>The end of a cause, which tells the slot's last failure since it was ready; empty for none.</summary>
    public static string LastFailure(this SlotAssessment slot)
    {
        if (slot.Task.Lifecycle() is { ConsecutiveFailures: > 0, LastExit: { } exit })
        {
            return $"; last exit: {exit.Describe()}";
        }

        if (!slot.FollowsFailure)
        {
            return "";
        }

        var error = slot.Failures[^1].Status.Err;
        return $"{ProblemTexts.TaskError}{(error.Length > 0 ? error : "it exited with status 0")}";
    }

    /// <summary>As <see cref="LastFailure"/>, for a slot that may be running again.</summary>
    public static string LastCrash(this SlotAssessment slot) =>
        slot.Task.Lifecycle()?.LastExit is { } exit ? $"; last exit: {exit.Describe()}" : slot.LastFailure();
}

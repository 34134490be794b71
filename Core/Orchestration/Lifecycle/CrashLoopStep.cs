using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>
/// Reschedules a task that keeps failing in place, if it has no data on its node and another node could run it
/// (LIF-4). The node may be the cause, and the scheduler avoids it for a while.
/// </summary>
internal static class CrashLoopStep
{
    /// <summary>The failures in a row after which the scheduler, too, avoids a node.</summary>
    public const uint MaxFailures = 5;

    public static void Run(Workspace work)
    {
        foreach (var task in work.Tasks)
        {
            if (MayMove(task) && !work.IsDirty(task) && HasOtherNode(work, task))
            {
                Move(work, task);
            }
        }
    }

    /// <summary>It has failed that often, and has not run steadily since.</summary>
    public static bool IsLooping(SwarmTask task) => task.Lifecycle()?.ConsecutiveFailures >= MaxFailures;

    // A new task would get all of a limited number of attempts again.
    private static bool MayMove(SwarmTask task) =>
        task.LivePhase() == ContainerLifecycle.Types.Phase.Restarting
        && IsLooping(task)
        && task.IsWanted()
        && task.Spec.Restart is null or { MaxAttempts: 0 }
        && !LocalMounts.Any(task.Spec);

    /// <summary>Another node takes tasks, and satisfies the constraints of this one.</summary>
    public static bool HasOtherNode(Workspace work, SwarmTask task)
    {
        var fit = new NodeFit(work);
        var others = work.Nodes.Where(node => node.Id != task.NodeId && TaskFacts.IsOpen(node));
        return others.Any(node => fit.MatchesPlacement(node) && fit.IsEquipped(node));
    }

    // The restart metric has counted the last failure already, as a restart in place.
    private static void Move(Workspace work, SwarmTask task)
    {
        var reason = $"it is in a crash loop on {TaskReasons.NodeName(work, task)}, and another node may do better";
        work.Stop(task, TaskState.Shutdown, reason);
        if (OverlapStep.HasSuccessor(work, task))
        {
            return;
        }

        var next = StartStep.Create(work, work.KeyOf(task), reason);
        if (task.Lifecycle() is { } lifecycle)
        {
            next.EarlierFailures = lifecycle.EarlierFailures + lifecycle.ConsecutiveFailures;
        }
    }
}

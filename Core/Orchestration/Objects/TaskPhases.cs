using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>What one task and its node say, whatever else is in its slot. Pure.</summary>
public static class TaskPhases
{
    /// <summary>The one definition of readiness. Whether an ended task has completed is up to its slot.</summary>
    public static SlotPhase Of(SwarmTask task, Node? node)
    {
        if (task.HasEnded())
        {
            return SlotPhase.Down;
        }

        if (task.Lost || IsUnreachable(task, node))
        {
            return SlotPhase.Unknown;
        }

        if (task.IsWanted() && task.IsBetweenRuns())
        {
            return SlotPhase.Ready;
        }

        if (!task.IsWanted() || task.LivePhase() is not (null or Phase.Running or Phase.Starting))
        {
            return SlotPhase.Down;
        }

        if (task.IsServing() && !task.AwaitsTest)
        {
            return IsUnconfirmed(task, node) ? SlotPhase.Unknown : SlotPhase.Ready;
        }

        return task.Observed() < TaskState.Assigned ? SlotPhase.Pending : SlotPhase.Starting;
    }

    /// <summary>It would be ready, but its machine shuts down, or is back and has not reported it (ASM-3).</summary>
    public static bool IsUnconfirmed(SwarmTask task, Node? node) =>
        node?.Status?.Unconfirmed is { } unconfirmed
        && task.IsWanted()
        && task.IsServing()
        && !TaskFacts.IsDown(node)
        && (unconfirmed.IsShuttingDown || unconfirmed.TaskIds.Contains(task.Id));

    /// <summary>Why a task on this node is unconfirmed.</summary>
    public static string WhyUnconfirmed(Node node) => node.Status.Unconfirmed.IsShuttingDown
        ? $"node {node.DisplayName()} is shutting down"
        : $"node {node.DisplayName()} is back, and has not reported the task yet";

    /// <summary>Its container has run, even if it has exited by itself since.</summary>
    public static bool HasStarted(SwarmTask task) => task.Observed() switch
    {
        TaskState.Complete => true,
        TaskState.Failed => task.Lifecycle() is not null || task.Cause() == StatusCause.Exit,
        _ when !task.IsWanted() => false,
        _ when task.LivePhase() == Phase.Restarting => task.Lifecycle()!.RestartAt is not null,
        _ => task.HasLiveContainer(),
    };

    /// <summary>A start command would start or replace it.</summary>
    public static bool CanBeStarted(SwarmTask task) =>
        task.HasEnded() || task.IsStopped() || task.LivePhase() == Phase.Restarting || IsStranded(task);

    /// <summary>
    /// It is lost, and only a start command replaces it, because its policy restarts nothing (LIF-5). A server with
    /// local data waits for its node instead.
    /// </summary>
    public static bool IsStranded(SwarmTask task) =>
        task is { Lost: true, Slot: > 0, DesiredState: < TaskState.Shutdown }
        && task.Condition() == RestartPolicy.Types.RestartCondition.None
        && (task.Spec.Project?.IsMigration == true || !LocalMounts.Any(task.Spec));

    internal static bool IsUnreachable(SwarmTask task, Node? node) =>
        task.NodeId.Length > 0 && (TaskFacts.IsDown(node) || NodeConditions.OfEngine(node) is not null);
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Lifecycle;

/// <summary>Joins an agent's view of a task with the store's. Pure.</summary>
public static class LiveViews
{
    /// <summary>It may have a container, running or not.</summary>
    public static bool HasStarted(SwarmTask task) =>
        task.Spec?.Container is not null
        && task.NodeId.Length > 0
        && task.Observed() is >= TaskState.Starting and <= TaskState.Failed;

    /// <summary>Why the task's agent cannot be asked; null if it can.</summary>
    public static string? ObstacleOf(StoreView view, SwarmTask task)
    {
        if (view.Find<Node>(task.NodeId) is not { } node)
        {
            return $"node {task.NodeId} is no longer in the swarm";
        }

        if (TaskFacts.IsDown(node))
        {
            return $"node {node.DisplayName()} is DOWN";
        }

        return node.RunsSwarmd() ? null : $"node {node.DisplayName()} is a stock Docker engine";
    }

    /// <summary>The store's view alone, with the reason if more was expected.</summary>
    public static LiveTask OfStore(StoreView view, SwarmTask task, string error) =>
        Join(view, task, new LiveTask { Error = error });

    /// <summary>A copy of what was observed, with the task's exits and readiness.</summary>
    public static LiveTask Join(StoreView view, SwarmTask task, LiveTask observed)
    {
        var isReady = TaskPhases.Of(task, view.Find<Node>(task.NodeId)) == SlotPhase.Ready;
        var isContradicted =
            observed.Inspection is { IsRunning: false } or { IsPaused: true } or { Health: "unhealthy" };
        return new LiveTask(observed)
        {
            IsReady = isReady && !isContradicted,
            Restarts = task.Lifecycle()?.Restarts ?? 0,
            LastExit = task.Lifecycle()?.LastExit ?? FinalExitOf(task),
        };
    }

    /// <summary>Removes the processes, for a user who may not see them.</summary>
    public static void HideProcesses(LiveTask live, string denial)
    {
        if (live.Inspection is { } inspection)
        {
            inspection.Processes.Clear();
            inspection.OmittedProcesses = 0;
            inspection.ProcessesError = inspection.IsRunning ? denial : "";
        }
    }

    private static ContainerExit? FinalExitOf(SwarmTask task)
    {
        var hasExited = task.Observed() == TaskState.Complete || task.Cause() == StatusCause.Exit;
        return hasExited && task.Status.Container is { } container
            ? new ContainerExit { Code = container.ExitCode, Time = task.Status.Timestamp }
            : null;
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Notices when all that a service still waits for is a node.</summary>
internal sealed class PlacementWatch(TimeProvider time)
{
    private readonly GracePeriod _grace = new(time, TimeSpan.FromSeconds(3));

    // Managers need a moment to fall back to stop-first where there is no room for a second task.
    private readonly GracePeriod _fallbackGrace = new(time, TimeSpan.FromSeconds(10));

    /// <returns>Why its tasks cannot be placed; null if they can, or if others are still starting.</returns>
    public string? Observe(ServiceState state, Convergence progress)
    {
        var obstacle = ObstacleOf(state, progress);
        var mayFallBack = state.OldServing > 0 && state.Service.Spec.Update?.Defaults?.Order == true;
        var isOver = _grace.IsOver(obstacle is not null);
        var isFallbackOver = _fallbackGrace.IsOver(obstacle is not null);
        return (mayFallBack ? isFallbackOver : isOver) ? obstacle : null;
    }

    private static string? ObstacleOf(ServiceState state, Convergence progress)
    {
        // A task that is stopping may hold the port or the memory that its successor needs.
        if (state.Service.DependencyWait is not null || state.IsStoppingTasks)
        {
            return null;
        }

        if (progress.Wanted is null)
        {
            return state.OnNodes.Any() ? null : "no node is suitable for it";
        }

        var waiting = progress.Tasks.Where(task => IsOnDownNode(state, task) || !StartWatch.HasStarted(task));
        var obstacles = waiting.Select(task => ObstacleOf(state, task)).ToList();
        return obstacles.Contains(null) ? null : obstacles.FirstOrDefault();
    }

    private static string? ObstacleOf(ServiceState state, SwarmTask task)
    {
        if (IsOnDownNode(state, task))
        {
            return "the node of its task is down";
        }

        if (task.Status.ClosedPorts is not null)
        {
            return null;
        }

        var isHeld = task.Status.WaitsForVolume
            || (task.Lifecycle() is null && task.Status.State <= TaskState.Starting);
        return isHeld && task.Status.Err.Length > 0 ? task.Status.Err : null;
    }

    private static bool IsOnDownNode(ServiceState state, SwarmTask task) =>
        task.Status.State <= TaskState.Running && (task.Lost || state.DownNodes.Contains(task.NodeId));
}

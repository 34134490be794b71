using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Cli.Progress;

/// <summary>
/// Ends a wait for containers that restart in place. Their tasks do not fail when they crash, turn unhealthy or are
/// stopped.
/// </summary>
internal sealed class LifecycleWatch(TimeProvider time)
{
    // With a backoff of 1, 2, 4, 8 and 16 seconds, a server has half a minute for what it needs to come up.
    private const uint MaxFailuresInARow = 6;

    // A task that keeps failing may move to another node, where its count starts again.
    private const long MaxFailuresOfSlot = 9;

    // Managers roll an update back in this time, and a backup tool may start the container again.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, ulong> _failuresOfTask = new(StringComparer.Ordinal);
    private readonly Dictionary<(ulong Slot, string Node), long> _failuresOfSlot = [];
    private readonly GracePeriod _unhealthy = new(time, Grace);
    private readonly GracePeriod _stopped = new(time, Grace);

    /// <summary>Null unless the service is stopped. One whose tasks have completed has nothing left to start.</summary>
    public static ConvergenceStatus? OfStoppedService(Service service, Convergence progress)
    {
        if (!service.IsStopped() || progress is { HasCompleted: true, Done: > 0 })
        {
            return null;
        }

        return new ConvergenceStatus(progress, $"the service is stopped; {StartHint(service)}", Outcome.Failed);
    }

    /// <returns>The failure; null while there is something to wait for.</returns>
    public ConvergenceStatus? Observe(Service service, Convergence progress)
    {
        var tasks = progress.Tasks.Where(task => task.DesiredState <= TaskState.Running && !task.Lost).ToList();
        foreach (var task in tasks)
        {
            var count = task.FailureCount();
            var added = (long)count - (long)_failuresOfTask.GetValueOrDefault(task.Id, count);
            _failuresOfSlot[SlotOf(task)] = _failuresOfSlot.GetValueOrDefault(SlotOf(task)) + added;
            _failuresOfTask[task.Id] = count;
        }

        if (tasks.Find(IsInCrashLoop) is { } crashing)
        {
            var exit = crashing.Lifecycle()!.LastExit?.Describe();
            return Failure(progress, crashing, $"its container keeps failing: {exit}");
        }

        var unhealthy = tasks.Find(task => task.IsUnhealthy());
        if (_unhealthy.IsOver(unhealthy is not null))
        {
            return Failure(progress, unhealthy!, "its container is unhealthy: it fails its health check");
        }

        var stopped = tasks.Find(task => task.IsStopped());
        if (_stopped.IsOver(stopped is not null))
        {
            var phase = stopped!.LivePhase() == Phase.Paused ? "paused" : "stopped";
            return Failure(progress, stopped!, $"its container is {phase}; {StartHint(service)}");
        }

        return null;
    }

    private static (ulong Slot, string Node) SlotOf(SwarmTask task) => (task.Slot, task.Slot == 0 ? task.NodeId : "");

    private static string StartHint(Service service) =>
        $"start it with \"swarmctl service start {service.Spec.Annotations?.Name}\"";

    private static ConvergenceStatus Failure(Convergence progress, SwarmTask task, string reason) =>
        new(progress, reason, Outcome.Failed) { Task = task };

    private bool IsInCrashLoop(SwarmTask task)
    {
        if (task.LivePhase() != Phase.Restarting)
        {
            return false;
        }

        return task.Lifecycle()!.ConsecutiveFailures >= MaxFailuresInARow
            || _failuresOfSlot[SlotOf(task)] >= MaxFailuresOfSlot;
    }
}

using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Decides from successive polls whether a service has reached <see cref="WaitGoal.Started"/>.</summary>
internal sealed class StartWatch(TimeProvider time)
{
    // Without a lifecycle, a task is STARTING from just before its container starts until it is healthy.
    private readonly GracePeriod _assumedStart = new(time, TimeSpan.FromSeconds(5));
    private readonly LifecycleWatch _lifecycles = new(time);

    /// <summary>The deployment left the service as it was, so an earlier rollback does not count.</summary>
    public bool IsUnchanged { get; init; }

    public ConvergenceStatus Observe(ServiceState state)
    {
        var service = state.Service;
        var progress = Convergence.Of(service, state.UpToDate);
        if (ConvergenceWatch.BeforeRollout(service, progress) is { } early)
        {
            return early;
        }

        var update = service.UpdateStatus;
        switch (IsUnchanged ? null : update?.State)
        {
            case State.RollbackStarted:
                return new ConvergenceStatus(progress, $"rolling back: {update!.Message}", Outcome.None);
            case State.RollbackCompleted:
                var note = $"the service was rolled back: {update!.Message}";
                return new ConvergenceStatus(progress, note, Outcome.RolledBack);
            case State.RollbackPaused:
                return new ConvergenceStatus(progress, $"the rollback is paused: {update!.Message}", Outcome.Failed);
        }

        if (HaveStarted(state, progress) && !HasOldContainer(state))
        {
            var isWaiting = progress.Tasks.Any(task => task.LivePhase() == Phase.Starting);
            var text = isWaiting ? "its containers have started, and are not healthy yet" : "the service has started";
            return new ConvergenceStatus(progress, text, Outcome.Done);
        }

        var isRolledOut = (ulong)progress.Tasks.Count >= progress.Wanted;
        if (update?.State is State.Paused or State.RollbackPaused && !isRolledOut)
        {
            return new ConvergenceStatus(progress, $"the update is paused: {update.Message}", Outcome.Failed);
        }

        return _lifecycles.Observe(service, progress) ?? new ConvergenceStatus(progress, "", Outcome.None);
    }

    /// <summary>Its container has run, even if it has exited by itself since.</summary>
    public static bool HasStarted(SwarmTask task)
    {
        if (task.Lost)
        {
            return false;
        }

        return task.Status.State switch
        {
            TaskState.Complete => true,
            TaskState.Failed => task.Lifecycle() is not null || HasExited(task),
            _ when !task.ShouldRun() => false,
            _ when task.LivePhase() == Phase.Restarting => task.Lifecycle()!.RestartAt is not null,
            _ => task.HasLiveContainer(),
        };
    }

    // An engine also reports an exit code for a container that it could not start.
    private static bool HasExited(SwarmTask task) =>
        task.Status.Err.Contains("non-zero exit", StringComparison.Ordinal);

    private static bool IsStarting(SwarmTask task) =>
        task is { Status: { State: TaskState.Starting, Err: "" }, DesiredState: <= TaskState.Running };

    // A canary runs beside the old tasks.
    private static bool HasOldContainer(ServiceState state)
    {
        var current = state.UpToDate.Select(task => task.Id).ToHashSet(StringComparer.Ordinal);
        var hasOutdated = state.Service.Canary is null && state.OnNodes.Any(task => !current.Contains(task.Id));
        return hasOutdated || state.IsStoppingTasks;
    }

    private bool HaveStarted(ServiceState state, Convergence progress)
    {
        var tasks = progress.Tasks.Where(task => !state.DownNodes.Contains(task.NodeId)).ToList();
        if (progress.IsJob)
        {
            return progress.HasConverged || tasks.Exists(HasStarted);
        }

        var started = (ulong)tasks.Count(HasStarted);
        var starting = (ulong)tasks.Count(task => task.Lifecycle() is null && IsStarting(task));
        return started >= progress.Wanted || _assumedStart.IsOver(started + starting >= progress.Wanted);
    }
}

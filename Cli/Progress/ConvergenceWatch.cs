using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Decides from successive polls whether a service has converged and stayed stable for its monitor period.</summary>
internal sealed class ConvergenceWatch(TimeProvider time)
{
    public const string Verifying = "verifying that the tasks are stable";

    private static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    private readonly LifecycleWatch _lifecycles = new(time);
    private readonly Dictionary<string, ulong> _starts = new(StringComparer.Ordinal);
    private long? _convergedAt;
    private bool _hasSeenRestart;

    /// <summary>The deployment left the service as it was: the time that its tasks have already run counts, and the result of an earlier update does not.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>The tasks need not stay stable for the monitor period.</summary>
    public bool SkipsMonitor { get; init; }

    /// <summary>Null unless the service is scheduled, held by a dependency or stopped.</summary>
    public static ConvergenceStatus? BeforeRollout(Service service, Convergence progress)
    {
        if (service.Spec.Schedule is not null)
        {
            return new ConvergenceStatus(progress, "the job is scheduled", Outcome.Done);
        }

        if (service.DependencyWait is { } wait)
        {
            return new ConvergenceStatus(progress, wait.Message, wait.Failed ? Outcome.Failed : Outcome.None);
        }

        return LifecycleWatch.OfStoppedService(service, progress);
    }

    /// <param name="service">The service now.</param>
    /// <param name="tasks">Its tasks that are as its spec says.</param>
    public ConvergenceStatus Observe(Service service, IReadOnlyList<SwarmTask> tasks)
    {
        var progress = Convergence.Of(service, tasks);
        if (BeforeRollout(service, progress) is { } early)
        {
            return early;
        }

        NoteRestarts(progress);
        var failure = _lifecycles.Observe(service, progress);
        var status = OfRollout(service, tasks, progress);
        if (status.Outcome == Outcome.None)
        {
            return failure ?? status;
        }

        return status with { Task = progress.Tasks.FirstOrDefault(t => t.Lifecycle() is not null && !t.IsServing()) };
    }

    // A crash and its restart can both fall between two polls.
    private void NoteRestarts(Convergence progress)
    {
        foreach (var task in progress.Tasks)
        {
            if (task.Lifecycle() is not { } lifecycle)
            {
                continue;
            }

            if (_starts.TryGetValue(task.Id, out var starts) && starts != lifecycle.Starts)
            {
                _convergedAt = null;
                _hasSeenRestart = true;
            }

            _starts[task.Id] = lifecycle.Starts;
        }
    }

    private ConvergenceStatus OfRollout(Service service, IReadOnlyList<SwarmTask> tasks, Convergence progress)
    {
        _convergedAt = progress.HasConverged ? _convergedAt ?? time.GetTimestamp() : null;
        var left = SkipsMonitor || progress.HasCompleted || _convergedAt is null || HasBeenStable(service, tasks) ? TimeSpan.Zero : MonitorOf(service) - time.GetElapsedTime(_convergedAt.Value);
        var update = IsUnchanged && (progress.HasConverged || progress.HasAllContainers) ? null : service.UpdateStatus;
        return update?.State switch
        {
            State.Paused => new ConvergenceStatus(progress, $"the update is paused: {update.Message}", Outcome.Failed),
            State.RollbackPaused => new ConvergenceStatus(progress, $"the rollback is paused: {update.Message}", Outcome.Failed),
            _ when service.Canary is not null && progress.HasConverged && left <= TimeSpan.Zero => service.Spec.Update.Canary.HasMaxErrorPercent
                ? new ConvergenceStatus(progress, "the canary is running; waiting for its duration and for enough requests", Outcome.None)
                : new ConvergenceStatus(progress, "the canary is running; finish with \"service promote\" or \"service rollback\"", Outcome.Done),
            not State.RollbackCompleted when left <= TimeSpan.Zero && HasExitedServer(service, progress) =>
                new ConvergenceStatus(progress, "a task has exited with status 0, and is not restarted", Outcome.Done),
            State.Completed when progress.HasConverged && (!_hasSeenRestart || left <= TimeSpan.Zero) =>
                new ConvergenceStatus(progress, "the update is complete", Outcome.Done),
            State.RollbackCompleted when progress.HasConverged && left <= TimeSpan.Zero =>
                new ConvergenceStatus(progress, $"the service was rolled back: {update.Message}", Outcome.RolledBack),
            _ when progress.HasConverged && progress.IsJob => new ConvergenceStatus(progress, "the job is complete", Outcome.Done),
            _ when progress.HasConverged && left <= TimeSpan.Zero => new ConvergenceStatus(progress, "the service has converged", Outcome.Done),
            State.RollbackStarted => new ConvergenceStatus(progress, $"rolling back: {update.Message}", Outcome.None),
            _ => new ConvergenceStatus(progress, progress.HasConverged ? Verifying : "", Outcome.None),
        };
    }

    private static bool HasExitedServer(Service service, Convergence progress) =>
        service.Spec.Task?.Project is not null && progress is { HasConverged: true, IsJob: false, Exited: not null };

    private bool HasBeenStable(Service service, IReadOnlyList<SwarmTask> tasks)
    {
        var running = tasks.Where(t => t.Status.State == TaskState.Running);
        var starts = running.Select(t => t.Lifecycle()?.StartedAt ?? t.Status.Timestamp);
        return IsUnchanged
            && !_hasSeenRestart
            && starts.All(start => time.GetUtcNow() - start?.ToDateTimeOffset() >= MonitorOf(service));
    }

    private static TimeSpan MonitorOf(Service service) => service.Spec.Update?.Monitor?.ToTimeSpan() is { } monitor && monitor > TimeSpan.Zero ? monitor : DefaultMonitor;
}

/// <summary>The result of one poll.</summary>
/// <param name="Progress">How far the service is.</param>
/// <param name="Note">The current activity or the final result; may be empty.</param>
/// <param name="Outcome">Whether it has ended.</param>
internal sealed record ConvergenceStatus(Convergence Progress, string Note, Outcome Outcome)
{
    /// <summary>The task that a failure is about, if the task itself has not failed.</summary>
    public SwarmTask? Task { get; init; }
}

/// <summary>How a change of a service has ended.</summary>
internal enum Outcome
{
    /// <summary>Still in progress.</summary>
    None,

    /// <summary>The service is as its spec says.</summary>
    Done,

    /// <summary>The service has its former spec again.</summary>
    RolledBack,

    /// <summary>Will not continue without an operator.</summary>
    Failed,

    /// <summary>Continues once a node can take its tasks, or those of a dependency.</summary>
    Unplaced,
}

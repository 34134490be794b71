using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Decides from successive polls whether a service has converged and stayed stable for its monitor period.</summary>
internal sealed class ConvergenceWatch(TimeProvider time)
{
    private static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    private long? _convergedAt;

    /// <summary>The deployment left the service as it was: the time that its tasks have already run counts, and the result of an earlier update does not.</summary>
    public bool IsUnchanged { get; init; }

    /// <param name="service">The service now.</param>
    /// <param name="tasks">Its tasks that are as its spec says.</param>
    public ConvergenceStatus Observe(Service service, IReadOnlyList<SwarmTask> tasks)
    {
        var progress = Convergence.Of(service, tasks);
        if (service.Spec.Schedule is not null)
        {
            return new ConvergenceStatus(progress, "the job is scheduled", Outcome.Done);
        }

        if (service.DependencyWait is { } wait)
        {
            return new ConvergenceStatus(progress, wait.Message, wait.Failed ? Outcome.Failed : Outcome.None);
        }

        _convergedAt = progress.HasConverged ? _convergedAt ?? time.GetTimestamp() : null;
        var left = progress.HasCompleted || _convergedAt is null || HasBeenStable(service, tasks) ? TimeSpan.Zero : MonitorOf(service) - time.GetElapsedTime(_convergedAt.Value);
        var update = IsUnchanged && progress.HasConverged ? null : service.UpdateStatus;
        return update?.State switch
        {
            State.Paused => new ConvergenceStatus(progress, $"the update is paused: {update.Message}", Outcome.Failed),
            State.RollbackPaused => new ConvergenceStatus(progress, $"the rollback is paused: {update.Message}", Outcome.Failed),
            _ when service.Canary is not null && progress.HasConverged && left <= TimeSpan.Zero => service.Spec.Update.Canary.HasMaxErrorPercent
                ? new ConvergenceStatus(progress, "the canary is running; waiting for its duration and for enough requests", Outcome.None)
                : new ConvergenceStatus(progress, "the canary is running; finish with \"service promote\" or \"service rollback\"", Outcome.Done),
            State.Completed when progress.HasConverged => new ConvergenceStatus(progress, "the update is complete", Outcome.Done),
            State.RollbackCompleted when progress.HasConverged && left <= TimeSpan.Zero =>
                new ConvergenceStatus(progress, $"the service was rolled back: {update.Message}", Outcome.RolledBack),
            _ when progress.HasConverged && progress.IsJob => new ConvergenceStatus(progress, "the job is complete", Outcome.Done),
            _ when progress.HasConverged && left <= TimeSpan.Zero => new ConvergenceStatus(progress, "the service has converged", Outcome.Done),
            State.RollbackStarted => new ConvergenceStatus(progress, $"rolling back: {update.Message}", Outcome.None),
            _ => new ConvergenceStatus(progress, progress.HasConverged ? "verifying that the tasks are stable" : "", Outcome.None),
        };
    }

    private bool HasBeenStable(Service service, IReadOnlyList<SwarmTask> tasks) =>
        IsUnchanged && tasks.Where(t => t.Status.State == TaskState.Running).All(t => time.GetUtcNow() - t.Status.Timestamp?.ToDateTimeOffset() >= MonitorOf(service));

    private static TimeSpan MonitorOf(Service service) => service.Spec.Update?.Monitor?.ToTimeSpan() is { } monitor && monitor > TimeSpan.Zero ? monitor : DefaultMonitor;
}

/// <summary>The result of one poll.</summary>
/// <param name="Progress">How far the service is.</param>
/// <param name="Note">The current activity or the final result; may be empty.</param>
/// <param name="Outcome">Whether it has ended.</param>
internal sealed record ConvergenceStatus(Convergence Progress, string Note, Outcome Outcome);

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
}

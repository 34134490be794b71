using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Decides, look by look, whether a service is as its spec says and has stayed so for its monitoring time.</summary>
internal sealed class ConvergenceWatch(TimeProvider time)
{
    private static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    private long? _convergedAt;

    /// <param name="service">The service now.</param>
    /// <param name="tasks">Its tasks that are as its spec says.</param>
    public ConvergenceLook Look(Service service, IReadOnlyList<SwarmTask> tasks)
    {
        var progress = Convergence.Of(service, tasks);
        _convergedAt = progress.HasConverged ? _convergedAt ?? time.GetTimestamp() : null;
        var left = progress.IsJob || progress.Wanted == 0 || _convergedAt is null ? TimeSpan.Zero : MonitorOf(service) - time.GetElapsedTime(_convergedAt.Value);
        return service.UpdateStatus?.State switch
        {
            State.Paused => new ConvergenceLook(progress, $"the update is paused: {service.UpdateStatus.Message}", Outcome.Failed),
            State.RollbackPaused => new ConvergenceLook(progress, $"the rollback is paused: {service.UpdateStatus.Message}", Outcome.Failed),
            State.Completed when progress.HasConverged => new ConvergenceLook(progress, "the update is complete", Outcome.Done),
            State.RollbackCompleted when progress.HasConverged && left <= TimeSpan.Zero =>
                new ConvergenceLook(progress, $"the service was rolled back: {service.UpdateStatus.Message}", Outcome.RolledBack),
            _ when progress.HasConverged && progress.IsJob => new ConvergenceLook(progress, "the job is complete", Outcome.Done),
            _ when progress.HasConverged && left <= TimeSpan.Zero => new ConvergenceLook(progress, "the service has converged", Outcome.Done),
            State.RollbackStarted => new ConvergenceLook(progress, $"rolling back: {service.UpdateStatus.Message}", Outcome.None),
            _ => new ConvergenceLook(progress, progress.HasConverged ? "verifying that the tasks are stable" : "", Outcome.None),
        };
    }

    private static TimeSpan MonitorOf(Service service) => service.Spec.Update?.Monitor?.ToTimeSpan() is { } monitor && monitor > TimeSpan.Zero ? monitor : DefaultMonitor;
}

/// <summary>What one look has shown.</summary>
/// <param name="Progress">How far the service is.</param>
/// <param name="Note">What goes on besides, or how it has ended; empty for nothing.</param>
/// <param name="Outcome">Whether it has ended.</param>
internal sealed record ConvergenceLook(Convergence Progress, string Note, Outcome Outcome);

/// <summary>How a change of a service has ended.</summary>
internal enum Outcome
{
    /// <summary>It goes on.</summary>
    None,

    /// <summary>The service is as its spec says.</summary>
    Done,

    /// <summary>The service has its former spec again.</summary>
    RolledBack,

    /// <summary>It does not go on by itself.</summary>
    Failed,
}

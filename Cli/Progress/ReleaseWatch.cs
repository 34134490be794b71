using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Follows the release of a waiting command.</summary>
/// <param name="release">As the deployment has returned it.</param>
/// <param name="read">Reads it again; null once it is gone.</param>
internal sealed class ReleaseWatch(Release release, Func<CancellationToken, Task<Release?>> read)
{
    public Release Current { get; private set; } = release;

    /// <summary>Null to announce no service.</summary>
    public LiveNotice? Live { get; init; }

    /// <summary>Is told why the release waits for a routed service that it has not changed.</summary>
    public Action<string>? OnSiteWait { get; init; }

    public bool HasEnded => Current.Outcome != ReleaseOutcome.Running;

    /// <summary>It waits for a service that this client will not start, so its end is not worth waiting for.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>The services that the managers have found to have failed.</summary>
    public IEnumerable<ServiceFailure> Failures => Current.Services
        .Where(HasFailed)
        .Select(entry => new ServiceFailure(entry.Name, entry.Reason, Task: null) { TaskId = entry.FailedTaskId });

    public static bool HasFailed(ReleasedService entry) =>
        entry.Outcome == ReleaseOutcome.Failed
        || (!entry.FollowsRollback && (entry.Outcome == ReleaseOutcome.RolledBack || IsRollingBack(entry)));

    public static bool IsRollingBack(ReleasedService entry) =>
        entry is { Outcome: ReleaseOutcome.Running, Reason.Length: > 0 };

    /// <summary>Null for a service that is not the release's business.</summary>
    public ReleasedService? EntryOf(string serviceId) =>
        Current.Services.FirstOrDefault(entry => entry.ServiceId == serviceId);

    /// <summary>What the managers have decided about a service; null if nothing yet.</summary>
    /// <param name="entry">The service.</param>
    /// <param name="status">Its progress.</param>
    /// <param name="awaitsEnd">A failure does not end the wait before the release has ended.</param>
    public ConvergenceStatus? VerdictOn(ReleasedService entry, ConvergenceStatus status, bool awaitsEnd)
    {
        var failure = awaitsEnd && !HasEnded ? Outcome.None : Outcome.Failed;
        var isUpdated = entry.Change == ReleasedService.Types.Change.Updated
            && status.Progress.Service.UpdateStatus?.State == UpdateStatus.Types.UpdateState.Completed;
        var requests = RequestVerdicts.Of(status.Progress.Service);
        return entry.Outcome switch
        {
            _ when IsRollingBack(entry) => status.With(Outcome.None, $"rolling back: {entry.Reason}"),
            ReleaseOutcome.RolledBack when entry.FollowsRollback => status.With(Outcome.Done, "it was rolled back"),
            ReleaseOutcome.RolledBack => status.With(failure, $"the service was rolled back: {entry.Reason}"),
            ReleaseOutcome.Failed => status.With(failure, entry.Reason),

            // The release has failed because of another service.
            ReleaseOutcome.Superseded => status.With(Outcome.Done, "another change has overtaken it"),
            _ when awaitsEnd && !HasEnded && requests?.State == RequestVerdict.Types.State.Failing =>
                status.With(Outcome.None, DescribeWait(status.Progress.Service)),
            _ when !HasEnded => null,
            _ when status.Outcome == Outcome.Done => status,
            _ when entry.Reason.Length > 0 => status.With(Outcome.Done, entry.Reason),
            _ => status.With(Outcome.Done, isUpdated ? "the update is complete" : "the service has converged"),
        };
    }

    /// <exception cref="CommandException">It was superseded, or is gone.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var name = $"release {Current.Number} of stack {Current.Stack}";
        if (!HasEnded)
        {
            if (await read(cancellationToken) is not { } found)
            {
                throw new CommandException($"{name} is gone: the stack was removed, or its history has dropped it");
            }

            if (found.SiteWait.Length > 0 && found.SiteWait != Current.SiteWait)
            {
                OnSiteWait?.Invoke(found.SiteWait);
            }

            Current = found;
        }

        if (Current.Outcome == ReleaseOutcome.Superseded)
        {
            throw new CommandException($"{name} was superseded: {Current.Reason}");
        }
    }

    public async Task WaitForEndAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            var pause = new PollInterval(time);
            await RefreshAsync(cancellationToken);
            if (HasEnded || IsAbandoned)
            {
                return;
            }

            await pause.WaitAsync(cancellationToken);
        }
    }

    // This wait lasts minutes, and ends without a rollback.
    private string DescribeWait(Service service)
    {
        var wait = RequestVerdicts.DescribeWait(service.RequestVerdict);
        var hasData = !service.RequestVerdict.IsUnchanged
            && service.Spec.Task.Container?.Mounts.Any(UpdateOrders.IsWritableVolume) == true;
        var rollback = $"swarmctl stack rollback {Current.Stack}";
        return hasData ? $"{wait}. It may be upgrading its data, so only \"{rollback}\" interrupts it" : wait;
    }
}

using SwarmOrleans.Contracts;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Follows the release of a waiting command.</summary>
/// <param name="release">As the deployment has returned it.</param>
/// <param name="read">Reads it again; null once it is gone.</param>
internal sealed class ReleaseWatch(Release release, Func<CancellationToken, Task<Release?>> read)
{
    public Release Current { get; private set; } = release;

    public bool HasEnded => Current.Outcome != ReleaseOutcome.Running;

    /// <summary>It waits for a service that this client will not start, so its end is not worth waiting for.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>The services that the managers have found to have failed.</summary>
    public IEnumerable<ServiceFailure> Failures => Current.Services
        .Where(HasFailed)
        .Select(entry => new ServiceFailure(entry.Name, entry.Reason, Task: null) { TaskId = entry.FailedTaskId });

    public static bool HasFailed(ReleasedService entry) =>
        entry.Outcome is ReleaseOutcome.Failed or ReleaseOutcome.RolledBack || IsRollingBack(entry);

    public static bool IsRollingBack(ReleasedService entry) =>
        entry is { Outcome: ReleaseOutcome.Running, Reason.Length: > 0 };

    /// <summary>Null for a service that is not the release's business.</summary>
    public ReleasedService? EntryOf(string serviceId) =>
        Current.Services.FirstOrDefault(entry => entry.ServiceId == serviceId);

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
}

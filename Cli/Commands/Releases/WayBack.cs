using SwarmOrleans.Contracts;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary>Decides whether a rollback would help after a failed release. Pure.</summary>
internal static class WayBack
{
    /// <param name="failed">The release.</param>
    /// <param name="history">The stack's releases, oldest first.</param>
    /// <param name="services">The stack's services now.</param>
    /// <returns>The number of the last release that succeeded; null if there is none, or nothing to undo.</returns>
    public static ulong? Of(Release failed, IEnumerable<Release> history, IReadOnlyList<Service> services)
    {
        var earlier = history.Where(release => release.Number < failed.Number && !release.IsForRun);
        var good = earlier.LastOrDefault(release => release.Outcome == ReleaseOutcome.Succeeded);
        if (good is null || good.Number == failed.RollbackTo)
        {
            return null;
        }

        // A routed service that the release had only broken works again after its rollback.
        var isRolledBack = failed.Outcome == ReleaseOutcome.RolledBack;
        var entries = failed.Services.Where(entry => !isRolledBack || entry.Change != Change.None);
        return entries.Any(entry => IsStillDeployed(entry, services)) ? good.Number : null;
    }

    private static bool IsStillDeployed(ReleasedService entry, IReadOnlyList<Service> services)
    {
        if (entry.Outcome == ReleaseOutcome.RolledBack)
        {
            return false;
        }

        var service = services.FirstOrDefault(candidate => candidate.Id == entry.ServiceId);
        var isGoingBack = entry.Outcome == ReleaseOutcome.Failed
            && service?.UpdateStatus?.State is State.RollbackStarted or State.RollbackCompleted;
        return !isGoingBack && (entry.Change != Change.None || entry.Outcome == ReleaseOutcome.Failed);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Releases;

/// <summary>Opens a verdict on every routed service of a new release's stack, changed or not (REL-14).</summary>
internal static class VerdictWrites
{
    /// <param name="transaction">It creates the release. Its objects are modified, so it is not committed yet.</param>
    /// <param name="view">The state before it.</param>
    /// <param name="release">The new release.</param>
    /// <param name="baseline">What the project has answered before it.</param>
    public static void Add(StoreTransaction transaction, StoreView view, Release release, ProjectBaseline baseline)
    {
        if (!release.JudgesRequests || release.Services.Count == 0)
        {
            return;
        }

        var objects = transaction.Objects.Select(write => write.Item).ToList();
        var written = objects.OfType<Service>().ToDictionary(service => service.Id);
        foreach (var released in objects.OfType<ReleaseSpecs>().Single().Services)
        {
            var stored = view.Find<Service>(released.ServiceId);
            var service = written.GetValueOrDefault(released.ServiceId) ?? stored!;
            if (!RequestVerdicts.IsJudged(service))
            {
                continue;
            }

            var verdict = OpeningOf(view, release, stored, service, baseline).Decide();
            if (written.ContainsKey(service.Id))
            {
                service.RequestVerdict = verdict;
            }
            else if (!Equals(verdict, service.RequestVerdict))
            {
                transaction.Update(new Service(service) { RequestVerdict = verdict });
            }

            if (verdict is not null && IsAwaitedAsSite(release, service, verdict))
            {
                release.SiteIds.Add(service.Id);
            }
        }
    }

    private static VerdictOpening OpeningOf(
        StoreView view, Release release, Service? stored, Service next, ProjectBaseline baseline) =>
        new(stored, next, view.Tasks.OfService(next.Id), release.StartedAt)
        {
            HasChanges = release.Services.Any(entry => entry.Change != ReleasedService.Types.Change.None),
            IsRollback = release.RollbackTo > 0,
            Pages = baseline.PagesOf(next),
        };

    // The verdict on an update that an earlier release has left unfinished waits for that update.
    private static bool IsAwaitedAsSite(Release release, Service service, RequestVerdict verdict)
    {
        var isUnfinished = service.UpdateStatus?.State
            is not (null or UpdateState.Completed or UpdateState.RollbackCompleted);
        return release.Services.All(entry => entry.ServiceId != service.Id) && (verdict.IsUnchanged || !isUnfinished);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Releases;

/// <summary>Gives <see cref="SiteJudge"/> its input from a view. Pure.</summary>
public static class RequestDecisions
{
    /// <summary>Whether requests can change the service's verdict now.</summary>
    public static bool IsWatched(StoreView view, Service service)
    {
        if (!RequestVerdicts.IsOpen(service))
        {
            return RequestVerdicts.HasFailed(service);
        }

        // An automatic canary has thresholds of its own.
        if (service.Canary is not null)
        {
            return !service.Spec.Update.Canary.HasMaxErrorPercent && view.RunningReleaseOf(service.Id) is not null;
        }

        return service.RequestVerdict.IsUnchanged || IsRolling(service) || RunningReleaseOf(view, service) is not null;
    }

    /// <summary>Whether the service's rollout and its stack's release wait for nothing but verdicts.</summary>
    public static bool IsDue(StoreView view, Service service)
    {
        var release = RunningReleaseOf(view, service);
        var entry = release?.Services.FirstOrDefault(entry => entry.ServiceId == service.Id);
        var hasNoRollout = service.RequestVerdict.IsUnchanged || release?.SiteIds.Contains(service.Id) == true;
        var isServiceDue = service.RequestVerdict.IsDue
            || (entry is { Outcome: Release.Types.Outcome.Running } ? entry.AwaitsRequests : hasNoRollout);
        return isServiceDue && release?.AwaitsOnlyRequests != false;
    }

    /// <summary>A watched service as it is to be stored; null if it stays as it is.</summary>
    public static Service? Next(
        StoreView view, Service service, ReportedRequests requests, IIdSource ids, DateTimeOffset now)
    {
        var last = view.ReleasesOf(ProblemObjects.StackOf(service)) is [.., var found] ? found : null;
        var specs = view.Find<ReleaseSpecs>(last?.Id ?? "");
        var judge = new SiteJudge(ReleaseDecisions.InputOf(view, service.Id, ids, now), requests)
        {
            Stack = specs?.Services.Select(released => released.Spec.Annotations.Name) ?? [],
            Release = RunningReleaseOf(view, service),
            IsDue = IsDue(view, service),
            IsClosed = view.IngressConfig?.Maintenance.Any(each => each.Stack == last?.Stack) == true,
        };
        var verdict = judge.Decide();
        return verdict.Equals(service.RequestVerdict) ? null : new Service(service) { RequestVerdict = verdict };
    }

    internal static bool AreMade(StoreView view) => view.IngressConfig is { Spec.Enabled: true };

    /// <exception cref="UseCaseException">A label is invalid.</exception>
    internal static void ValidateLabels(ServiceSpec spec)
    {
        foreach (var label in (string[])[RequestVerdicts.Label, RequestVerdicts.StandbyLabel])
        {
            if (spec.Annotations.Labels.TryGetValue(label, out var text) && !bool.TryParse(text, out _))
            {
                throw UseCaseException.Invalid($"label {label}: must be true or false");
            }
        }
    }

    private static bool IsRolling(Service service) =>
        service.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted;

    private static Release? RunningReleaseOf(StoreView view, Service service) =>
        view.ReleasesOf(ProblemObjects.StackOf(service)) is [.., { Outcome: Release.Types.Outcome.Running } release]
            ? release
            : null;
}

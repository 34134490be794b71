using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Releases;

/// <summary>Gives <see cref="SiteJudge"/> its input from a view. Pure.</summary>
public static class RequestDecisions
{
    /// <summary>Null if neither tests nor requests can change the service's verdict now.</summary>
    public static SiteStage? StageOf(StoreView view, Service service, DateTimeOffset now)
    {
        if (RequestVerdicts.Of(service) is not { } verdict)
        {
            return null;
        }

        var last = LastReleaseOf(view, service);
        var running = last?.Outcome == Outcome.Running ? last : null;
        var entry = last?.Services.FirstOrDefault(entry => entry.ServiceId == service.Id);
        var isSite = last?.SiteIds.Contains(service.Id) == true;
        if (service.Canary is not null)
        {
            // An automatic canary has thresholds of its own.
            var isJudged = running is not null || RequestVerdicts.HasFailed(service);
            return isJudged && !service.Spec.Update.Canary.HasMaxErrorPercent ? SiteStage.Rolling : null;
        }

        var isRolling = service.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted;
        if (!isRolling && (isSite || entry is not null) && LateFailures.AreWatched(last!, now))
        {
            return SiteStage.Succeeded;
        }

        var isAwaited = verdict.IsUnchanged || isRolling || running is not null;
        if (!(RequestVerdicts.IsOpen(service) && isAwaited) && !RequestVerdicts.HasFailed(service))
        {
            return null;
        }

        var awaitsVerdict = running is not null && entry is { Outcome: Outcome.Running }
            ? entry.AwaitsRequests
            : verdict.IsUnchanged || isSite;
        if (!verdict.IsDue && !awaitsVerdict)
        {
            return SiteStage.Rolling;
        }

        return running?.AwaitsOnlyRequests == false ? SiteStage.ServiceDue : SiteStage.ReleaseDue;
    }

    /// <summary>The tasks of a watched service that are to be tested now.</summary>
    public static List<SwarmTask> DueTests(ServiceInput input, SiteReports reports) =>
        SiteEvidence.IsTooEarly(input.Service!.RequestVerdict, reports.Stage)
            ? []
            : [.. new SiteTests(new Workspace(input), reports).Due()];

    /// <summary>Stores a watched service's verdict, and lets its tested tasks serve; null for no change.</summary>
    public static StoreTransaction? Next(StoreView view, ServiceInput input, SiteReports reports)
    {
        var service = input.Service!;
        var last = LastReleaseOf(view, service);
        var work = new Workspace(input);
        var site = new SiteEvidence(work, reports, () => OthersOf(view, input, last, reports.Stage))
        {
            SucceededAt = reports.Stage == SiteStage.Succeeded ? last!.EndedAt.ToDateTimeOffset() : null,
        };
        var verdict = SiteJudge.Decide(work, reports, site);
        var passed = site.Tests.Passed.Where(task => task.AwaitsTest).ToList();
        var isChanged = !verdict.Equals(service.RequestVerdict);
        if (!isChanged && passed.Count == 0)
        {
            return null;
        }

        var transaction = new StoreTransaction();
        foreach (var task in passed)
        {
            transaction.Update(new SwarmTask(task) { AwaitsTest = false });
        }

        return isChanged
            ? transaction.Update(new Service(service) { RequestVerdict = verdict })
            : transaction.RequireUnchanged(service);
    }

    /// <summary>The last release of the service's stack; null for none.</summary>
    public static Release? LastReleaseOf(StoreView view, Service service) =>
        view.ReleasesOf(ProblemObjects.StackOf(service)) is [.., var last] ? last : null;

    /// <summary>Whether the node's proxy can test tasks. One of the earlier version cannot.</summary>
    public static bool CanTest(StoreView view, Node node) =>
        ProxyItems.IsProxyNode(view.IngressConfig, node)
        && node.Level() >= ProtocolLevels.Current
        && !TaskFacts.IsDown(node);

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

        TestedPages.Validate(spec);
    }

    private static OtherServices OthersOf(StoreView view, ServiceInput input, Release? last, SiteStage stage)
    {
        var specs = view.Find<ReleaseSpecs>(last?.Id ?? "") ?? new ReleaseSpecs();
        if (stage == SiteStage.Succeeded)
        {
            return LateFailures.OthersOf(last!, specs, input);
        }

        var stack = specs.Services.Select(released => released.Spec.Annotations.Name);
        var running = last?.Outcome == Outcome.Running ? last : null;
        return new OtherServices(input, stack, running, last?.StartedAt.ToDateTimeOffset() ?? input.Now);
    }
}

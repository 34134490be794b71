using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What the verdicts on the routed services that a release has not changed make of it. Pure.</summary>
internal sealed class SiteOutcomes(Release release, Func<string, ServiceInput> inputOf)
{
    private readonly List<ServiceInput> _sites =
        [.. release.SiteIds.Select(inputOf).Where(input => RequestVerdicts.Of(input.Service) is not null)];

    public bool AreOpen => _sites.Exists(site => RequestVerdicts.IsOpen(site.Service!) && !site.Service!.PendingDelete);

    /// <summary>For the user who waits; empty unless the pages of one of them fail.</summary>
    public string Wait => _sites.Find(site => site.Service!.RequestVerdict.State == State.Failing)?.Service is { } site
        ? $"{site.Spec.Annotations.Name}: {RequestVerdicts.DescribeWait(site.RequestVerdict)}"
        : "";

    /// <summary>Why the managers do not roll back a site that has failed, and what the user can do.</summary>
    public static string NextStep(Release release, Workspace work)
    {
        if (release.RollbackTo > 0)
        {
            return "this release is a rollback already, and undoes no migration; deploy a fix";
        }

        var service = work.Service;
        var action = RolloutRules.ConfigOf(service).FailureAction;
        var cause = service switch
        {
            { RequestVerdict.IsUnchanged: true } => $"the release has not changed {service.Spec.Annotations.Name}",
            { Canary: not null } => "its canary waits for you",
            { PreviousSpec: null } => "it has no previous version",
            _ when action == FailureAction.Rollback => "its update has ended",
            _ => $"its failure_action is {action.ToString().ToLowerInvariant()}",
        };
        var meanwhile = work.Standbys.Count > 0 ? ", and the old task answers the visitors" : "";
        return $"nothing is rolled back, because {cause}{meanwhile}; "
            + $"deploy a fix, or run \"swarmctl stack rollback {release.Stack}\"";
    }

    /// <summary>An entry for each of them that has failed, has a warning, or has not shown its recovery.</summary>
    public IEnumerable<ReleasedService> Entries()
    {
        foreach (var site in _sites)
        {
            var service = site.Service!;
            var verdict = service.RequestVerdict;
            var entry = new ReleasedService
            {
                Name = service.Spec.Annotations.Name,
                ServiceId = service.Id,
                Outcome = Outcome.Succeeded,
                Warning = verdict.State == State.Failing ? verdict.Reason : verdict.Warning,
                UntestedReason = verdict is { State: State.Untested, FailingPaths.Count: > 0 } ? verdict.Reason : "",
            };
            if (verdict.State == State.Failed)
            {
                entry.Outcome = Outcome.Failed;
                entry.Reason = $"{verdict.Reason}; {NextStep(release, new Workspace(site))}";
            }

            if (entry.Warning.Length + entry.Reason.Length + entry.UntestedReason.Length > 0)
            {
                yield return entry;
            }
        }
    }
}

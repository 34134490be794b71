using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What the verdicts on the routed services that a release has not changed make of it. Pure.</summary>
internal sealed class SiteOutcomes(Release release, Func<string, ServiceInput> inputOf)
{
    private readonly List<Service> _sites =
    [
        .. release.SiteIds.Except(release.Services.Select(entry => entry.ServiceId))
            .Select(id => inputOf(id).Service)
            .OfType<Service>()
            .Where(service => RequestVerdicts.Of(service) is not null),
    ];

    public bool AreOpen => _sites.Exists(site => RequestVerdicts.IsOpen(site) && !site.PendingDelete);

    /// <summary>For the user who waits; empty unless the pages of one of them fail.</summary>
    public string Wait => _sites.Find(site => site.RequestVerdict is { State: State.Failing, Reason: not "" }) is { } s
        ? $"{s.Spec.Annotations.Name}: {RequestVerdicts.DescribeWait(s.RequestVerdict)}"
        : "";

    public IEnumerable<ReleasedService> Failures => _sites.Where(RequestVerdicts.HasFailed)
        .Select(site => new ReleasedService(EntryOf(site)) { Outcome = Outcome.Failed, Reason = ReasonOf(site) });

    /// <summary>An entry for each of them that has not failed, and has a warning.</summary>
    public IEnumerable<ReleasedService> Warnings => _sites.Where(site => !RequestVerdicts.HasFailed(site))
        .Select(site => new ReleasedService(EntryOf(site)) { Warning = site.RequestVerdict.Warning + ReasonOf(site) })
        .Where(entry => entry.Warning.Length > 0);

    private static string ReasonOf(Service site) => site.RequestVerdict.Reason;

    private static ReleasedService EntryOf(Service site) =>
        new() { Name = site.Spec.Annotations.Name, ServiceId = site.Id, Outcome = Outcome.Succeeded };
}

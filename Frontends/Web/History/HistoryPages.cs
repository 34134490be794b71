using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Pages;
using SwarmOrleans.Web.Problems;
using SwarmOrleans.Web.Stacks;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Web.History;

/// <summary>The pages that consist mostly of history.</summary>
internal sealed class HistoryPages(HistorySource source, ProblemSource problems)
{
    /// <summary>Those of the swarm, or of the subject's stack or node.</summary>
    public async Task<PageContent> OfEventsAsync(
        StoreView view, EventQuery subject, TimeRange range, string query, CancellationToken cancellationToken)
    {
        var title = "Events";
        var kept = "";
        if (subject.Stack.Length > 0)
        {
            title += $" of {subject.Stack}";
            kept += $"stack={Uri.EscapeDataString(subject.Stack)}&";
        }

        if (subject.Node.Length > 0)
        {
            title += $" on {view.Find<Node>(subject.Node)?.DisplayName() ?? subject.Node}";
            kept += $"node={Uri.EscapeDataString(subject.Node)}&";
        }

        var history = await source.BrowseAsync(subject, range, EventSelection.Parse(query), cancellationToken);
        var page = Page(title, history, log: null);
        page.Parameters["Kept"] = kept;
        return page;
    }

    /// <summary>Where an event leads once its object is removed; null if the range has none of its events.</summary>
    public async Task<PageContent?> OfRemovedAsync(
        string kind, string id, TimeRange range, string query, CancellationToken cancellationToken)
    {
        PageHistory? history = null;
        var name = StackLink.NameIn(id);
        string? log = null;
        var subject = new EventQuery();
        if (kind == "services" && await source.FindServiceAsync(id, cancellationToken) is { } service)
        {
            history = await source.OfServiceAsync(service, isWell: true, range, cancellationToken);
            name = service.Name;
            subject.Service = name;
            log = $"/services/{id}";
        }
        else if (kind == "stacks")
        {
            subject.Stack = name;
            history = await source.ReadAsync(subject, range, cancellationToken);
            log = StackLink.Of(name);
        }
        else if (kind == "nodes")
        {
            subject.Node = id;
            history = await source.OfNodeAsync(id, range, cancellationToken);
            name = history.Events.Events.FirstOrDefault()?.Node.Name ?? id;
        }

        if (history is not { Events.Events.Count: > 0 })
        {
            return null;
        }

        var list = await source.BrowseAsync(subject, range, EventSelection.Parse(query), cancellationToken);
        return Page($"{name} (removed)", history with { Events = list.Events, Selection = list.Selection }, log);
    }

    public async Task<PageContent> OfBackupsAsync(
        StoreView view, TimeRange range, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var all = await problems.AllAsync(cancellationToken);
        var events = new EventQuery { Kinds = { Kind.Backup, Kind.Restore } };
        var parameters = new Dictionary<string, object?>
        {
            ["List"] = BackupListing.Of(view, now),
            ["Problems"] = all.Only(IsOfBackups),
            ["History"] = await source.ReadAsync(events, range, cancellationToken),
        };
        return new PageContent("Backups", typeof(BackupsPage), parameters) { RefreshAfter = ProblemSource.Period };
    }

    private static bool IsOfBackups(Problem problem) =>
        problem.Kind.Contains("backup", StringComparison.Ordinal)
        || problem.Kind is "restore" or "set-aside" or "no-restic" or "nested-volume";

    private static PageContent Page(string title, PageHistory history, string? log) =>
        new(title, typeof(EventsPage), new() { ["Title"] = title, ["History"] = history, ["Log"] = log })
        {
            RefreshAfter = ProblemSource.Period,
        };
}

using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Web.Charts;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;
using SeriesKind = SwarmOrleans.Contracts.SeriesKey.Types.Kind;

namespace SwarmOrleans.Web.History;

/// <summary>Reads events and minutes as the current user, for whom the manager filters them.</summary>
internal sealed class HistorySource(SwarmClients swarm, ChartSource live, TimeProvider time)
{
    private const int MaxEvents = 200;
    private const int MaxIncidents = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxDiskAge = TimeSpan.FromMinutes(3);
    private static readonly Duration Recent = UsageHistory.Retention.ToDuration();

    /// <summary>The events that a section chooses from.</summary>
    public async Task<PageHistory> ReadAsync(EventQuery subject, TimeRange range, CancellationToken cancellationToken)
    {
        var query = new EventQuery(Within(subject, range)) { Limit = range.IsLive ? MaxEvents : EventSelection.Depth };
        return new PageHistory(range, await ListAsync(query, cancellationToken));
    }

    /// <summary>Enough events for the selected page, and to know whether another follows.</summary>
    public async Task<PageHistory> BrowseAsync(
        EventQuery subject, TimeRange range, EventSelection selection, CancellationToken cancellationToken)
    {
        var query = selection.Narrow(Within(subject, range));

        // A range is sorted again, so all its pages must be cut from the same list.
        query.Limit = range.IsLive ? MaxEvents : EventSelection.Depth;
        var list = await ListAsync(query, cancellationToken);
        var isShort = list.Events.Count(selection.Matches) <= selection.Page * EventSelection.PageSize;
        if (range.IsLive && list.HasMore && isShort)
        {
            query.Limit = EventSelection.Depth;
            list = await ListAsync(query, cancellationToken);
        }

        return new PageHistory(range, list) { Selection = selection };
    }

    /// <summary>How full a node's fullest disk is, in percent; null without a report of the last minutes.</summary>
    public async Task<double?> DiskOfAsync(string nodeId, CancellationToken cancellationToken)
    {
        var key = new SeriesKey { Kind = SeriesKind.Node, Id = nodeId };
        var minutes = await ListAsync(key, TimeRange.Last(MaxDiskAge, time.GetUtcNow()), cancellationToken);
        return minutes.Points.LastOrDefault(point => point.HasDiskPermille)?.DiskPermille / 10.0;
    }

    /// <summary>A live page shows a failure for as long as its charts do, or the service is not well.</summary>
    public async Task<PageHistory> OfServiceAsync(
        EventSubject service, bool isWell, TimeRange range, CancellationToken cancellationToken)
    {
        var subject = new EventQuery { Service = service.Name };
        var key = new SeriesKey { Kind = SeriesKind.Service, Id = service.Id, Name = service.Name };
        var history = await WithChartsAsync(subject, key, range, cancellationToken);
        var failures = new EventQuery(Within(subject, range)) { Kinds = { Kind.Exit, Kind.Oom }, OnlyFailures = true };
        if (range.IsLive)
        {
            failures.Service = service.Id;
            failures.Since = isWell ? range.To - Recent : null;
        }

        var exits = (await ListAsync(failures, cancellationToken)).Events;
        var failure = exits.LastOrDefault(exit => exit.Last.Seconds == range.At?.Seconds) ?? exits.LastOrDefault();
        if (failure is null)
        {
            return history;
        }

        var before = new EventQuery(subject) { Kinds = { Kind.Release, Kind.Change }, Until = failure.Last };
        before.Limit = 10;
        var change = (await ListAsync(before, cancellationToken)).Events
            .Where(happened => happened.Kind == Kind.Change || happened.User.Length > 0)
            .MaxBy(happened => (happened.Version, happened.Kind == Kind.Release));
        return history with { Failure = failure, ChangeBefore = change };
    }

    public Task<PageHistory> OfNodeAsync(string id, TimeRange range, CancellationToken cancellationToken) =>
        WithChartsAsync(new() { Node = id }, new() { Kind = SeriesKind.Node, Id = id }, range, cancellationToken);

    public Task<PageHistory> OfRouteAsync(RouteStatus route, TimeRange range, CancellationToken cancellationToken)
    {
        var key = new SeriesKey { Kind = SeriesKind.Route, Id = route.ServiceId, Name = route.Route.Name };
        return WithChartsAsync(new EventQuery { Service = route.ServiceName }, key, range, cancellationToken);
    }

    /// <summary>The last failure of each of the objects that have failed last, the oldest first.</summary>
    public async Task<EventList> IncidentsAsync(CancellationToken cancellationToken)
    {
        var query = new EventQuery { OnlyFailures = true, Limit = MaxEvents };
        var failures = await ListAsync(query, cancellationToken);
        var others = failures.Events.Where(happened => happened is { Kind: not Kind.Problem, IsInterval: false });

        // The failures that follow a power cut must not push it out.
        var ofNodes = await ListAsync(new EventQuery(query) { Kinds = { Kind.Node } }, cancellationToken);
        var latest = Latest(others).Concat(Latest(ofNodes.Events.Where(happened => happened.IsInterval)));
        return new EventList { Events = { latest.OrderBy(e => e.Last) }, Warnings = { failures.Warnings } };

        static IEnumerable<TimelineEvent> Latest(IEnumerable<TimelineEvent> events) =>
            events.Reverse().DistinctBy(EventLinks.SubjectOf).Take(MaxIncidents);
    }

    /// <summary>Names a service that was removed; null if the timeline does not know it.</summary>
    public async Task<EventSubject?> FindServiceAsync(string id, CancellationToken cancellationToken)
    {
        var list = await ListAsync(new EventQuery { Service = id, Limit = 10 }, cancellationToken);
        return list.Events.SelectMany(e => e.Services).FirstOrDefault(s => s.Id == id && s.Name.Length > 0);
    }

    private static EventQuery Within(EventQuery subject, TimeRange range) =>
        new(subject) { Since = range.From, Until = range.IsLive ? null : range.To, Limit = MaxEvents };

    private async Task<PageHistory> WithChartsAsync(
        EventQuery subject, SeriesKey key, TimeRange range, CancellationToken cancellationToken)
    {
        var marked = new EventQuery(Within(subject, range)) { Kinds = { Kind.Release, Kind.Problem } };
        marked.Since ??= range.To - Recent;
        var marks = (await ListAsync(marked, cancellationToken)).Events
            .Where(happened => happened.First >= marked.Since)
            .Where(happened => happened is { Kind: Kind.Problem, IsFailure: true } || happened.User.Length > 0)
            .Select(e => new ChartMark(
                range.To.Seconds - e.First.Seconds, e.Kind == Kind.Problem, EventSentences.Of(e)));
        var charts = key.Kind switch
        {
            _ when !range.IsLive => RangeCharts.Of(key.Kind, await ListAsync(key, range, cancellationToken), range),
            SeriesKind.Service => await live.OfServiceAsync(key.Id),
            SeriesKind.Node => await live.OfNodeAsync(key.Id),
            _ => await live.OfRouteAsync(key.Id, key.Name),
        };
        return await ReadAsync(subject, range, cancellationToken) with { Charts = charts with { Marks = [.. marks] } };
    }

    // The rest of a page is needed most when the manager does not answer.
    private async Task<EventList> ListAsync(EventQuery query, CancellationToken cancellationToken)
    {
        try
        {
            query.FromCopy = true;
            return await swarm.History.ListEventsAsync(query, null, Deadline(), cancellationToken);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            return new EventList { Warnings = { $"The events cannot be read now. {e.Status.Detail}" } };
        }
    }

    private async Task<MinuteList> ListAsync(SeriesKey key, TimeRange range, CancellationToken cancellationToken)
    {
        try
        {
            var query = new MinuteQuery { Key = key, Since = range.From, Until = range.To, WithNamesakes = true };
            return await swarm.History.ListMinutesAsync(query, null, Deadline(), cancellationToken);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            return new MinuteList { Warnings = { $"The samples cannot be read now. {e.Status.Detail}" } };
        }
    }

    private DateTime Deadline() => (time.GetUtcNow() + Timeout).UtcDateTime;
}

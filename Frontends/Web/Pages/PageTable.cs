using Grpc.Core;
using Microsoft.AspNetCore.WebUtilities;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Charts;
using SwarmOrleans.Web.Events;
using SwarmOrleans.Web.Files;
using SwarmOrleans.Web.Live;
using SwarmOrleans.Web.Nodes;
using SwarmOrleans.Web.Routes;
using SwarmOrleans.Web.Search;
using SwarmOrleans.Web.Services;
using SwarmOrleans.Web.Swarm;
using SwarmOrleans.Web.Tasks;

namespace SwarmOrleans.Web.Pages;

/// <summary>Maps paths to pages, which are built from the local replica and the managers' in-memory state.</summary>
internal sealed class PageTable(ISwarmStore store, SwarmClients swarm, SwarmChanges changes, ChartSource charts, TimeProvider time)
{
    // Decisions are told in batches.
    private static readonly TimeSpan HistoryDelay = TimeSpan.FromSeconds(1.5);

    // An agent is asked for as long as its node's page is open.
    private static readonly TimeSpan UsagePeriod = TimeSpan.FromSeconds(3);

    private static readonly PageContent NotFound = new("Not found", typeof(NotFoundPage), []) { Status = 404 };

    public async Task<PageContent> FindAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var (view, leader, now) = (store.Current, store.Leadership.LeaderAddress, time.GetUtcNow());
        (view, request) = DeployerPages.Limit(view, request);
        return request.Path.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            [] => new PageContent("Swarm", typeof(SwarmPage), new() { ["Overview"] = Overview.Of(view, leader, now) }),
            ["services", var id] when ServiceView.Of(view, id, now) is { } service => await OfServiceAsync(service, request.IsOperator, cancellationToken),
            ["nodes", var id] when NodeView.Of(view, id, leader) is { } node => await OfNodeAsync(node, request, cancellationToken),
            ["tasks", var id] when view.Find<SwarmTask>(id) is { } task => OfTask(view, task, now, await charts.OfTaskAsync(id)),
            ["search"] => new PageContent("Search", typeof(SearchPage), new() { ["Results"] = SearchResults.Of(view, Parameter(request, "q")) }) { IsLive = false },
            ["routes"] => new PageContent("Routes", typeof(RoutesPage), new() { ["List"] = RouteQueries.List(view) }),
            ["routes", var host] => await OfRouteAsync(view, host, Parameter(request, "path")),
            ["volumes"] => new PageContent("Volumes", typeof(Volumes.VolumesPage), new() { ["View"] = view }),
            ["files"] => new PageContent("Secrets and configs", typeof(FilesPage), new() { ["Files"] = FileList.Of(view) }),
            ["events"] when request.Stacks is null => new PageContent("Events", typeof(EventsPage), new() { ["Events"] = changes.Events(), ["Max"] = SwarmChanges.MaxEvents }),
            _ => NotFound,
        };
    }

    private async Task<PageContent> OfServiceAsync(ServiceView service, bool isOperator, CancellationToken cancellationToken)
    {
        var request = new ListServiceEventsRequest { ServiceId = service.Service.Id, FromCopy = true };
        var history = await swarm.Histories.ListServiceEventsAsync(request, cancellationToken: cancellationToken);
        var usage = await charts.OfServiceAsync(service.Service.Id);
        return new PageContent(service.Summary.Name, typeof(ServicePage), new() { ["View"] = service, ["Charts"] = usage, ["History"] = history.Events, ["IsOperator"] = isOperator })
        {
            RefreshAfter = UsageSampling.Period,
            RefreshAfterChange = HistoryDelay,
        };
    }

    private async Task<PageContent> OfNodeAsync(NodeView node, PageRequest request, CancellationToken cancellationToken)
    {
        NodeUsage? usage = null;
        try
        {
            usage = (await swarm.Usages.GetNodeUsageAsync(new GetNodeUsageRequest { NodeId = node.Node.Id }, cancellationToken: cancellationToken)).Usage;
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            // The manager that knows it does not answer now.
        }

        var history = await charts.OfNodeAsync(node.Node.Id);
        return new PageContent(node.Summary.Name, typeof(NodePage), new() { ["View"] = node, ["Charts"] = history, ["Usage"] = usage, ["IsOperator"] = request.IsOperator }) { RefreshAfter = UsagePeriod };
    }

    private async Task<PageContent> OfRouteAsync(StoreView view, string host, string path)
    {
        if (RouteQueries.List(view).Routes.FirstOrDefault(r => r.Route.Host == host && r.Route.Path == path) is not { } route)
        {
            return NotFound;
        }

        var requests = await charts.OfRouteAsync(route.ServiceId, host + path);
        return new PageContent(host + path, typeof(RoutePage), new() { ["Status"] = route, ["View"] = view, ["Charts"] = requests }) { RefreshAfter = UsageSampling.Period };
    }

    private static string Parameter(PageRequest request, string name) => QueryHelpers.ParseQuery(request.Query).GetValueOrDefault(name).ToString();

    private static PageContent OfTask(StoreView view, SwarmTask task, DateTimeOffset now, ChartSet usage)
    {
        var row = TaskRow.Of(task, view);
        var explanation = TaskExplainer.Explain(task, Explanations.InputOf(view, now));
        return new PageContent(row.Name, typeof(TaskPage), new() { ["Row"] = row, ["Explanation"] = explanation, ["Charts"] = usage }) { RefreshAfter = UsageSampling.Period };
    }
}

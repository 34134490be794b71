using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Stats;

/// <summary>Resource usage from the grains. An idle node reports its own only on request, to the manager that holds its session.</summary>
public sealed class UsageService(ISwarmStore store, UsageTable usages, UsageCollector collector, SecurityConfig security, PeerChannels peers, TimeProvider time) : Usages.UsagesBase
{
    private const int MaxCalls = 100;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    /// <inheritdoc />
    public override Task<ReportUsageResponse> ReportUsage(UsageReport request, ServerCallContext context)
    {
        collector.Add(CallerContext.NodeIdOf(context, security), request);
        return Task.FromResult(new ReportUsageResponse());
    }

    /// <inheritdoc />
    public override Task<ListUsageResponse> ListUsage(ListUsageRequest request, ServerCallContext context) => UseCaseErrors.AnswerAsync(async () =>
    {
        var (view, response) = (store.Current, new ListUsageResponse());
        var calls = request.Scope == ListUsageRequest.Types.Scope.Nodes
            ? Select<Node>(view, request).OrderBy(n => n.DisplayName(), StringComparer.Ordinal).Select(n => RowsAsync(view, n, context))
            : Select<Service>(view, request).OrderBy(s => s.Spec.Annotations.Name, StringComparer.Ordinal).Select(s => RowsAsync(view, s, request.Scope));
        foreach (var chunk in calls.Chunk(MaxCalls))
        {
            response.Rows.AddRange((await Task.WhenAll(chunk).WaitAsync(context.CancellationToken)).SelectMany(rows => rows));
        }

        return response;
    });

    /// <inheritdoc />
    public override async Task<GetNodeUsageResponse> GetNodeUsage(GetNodeUsageRequest request, ServerCallContext context)
    {
        if (store.Current.Find<Node>(request.NodeId) is null)
        {
            throw new RpcException(new Status(StatusCode.NotFound, $"node {request.NodeId} not found"));
        }

        var managerId = store.Current.Find<NodeSession>(request.NodeId)?.ManagerId;
        if (request.FromManager || managerId == store.ManagerId || store.Current.Find<Manager>(managerId ?? "") is not { } manager)
        {
            return new GetNodeUsageResponse { Usage = usages.Ask(request.NodeId) };
        }

        return await new Usages.UsagesClient(peers.To(manager.Addr)).GetNodeUsageAsync(
            new GetNodeUsageRequest { NodeId = request.NodeId, FromManager = true }, deadline: time.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: context.CancellationToken);
    }

    private static IEnumerable<T> Select<T>(StoreView view, ListUsageRequest request)
        where T : class, IStoreObject, new() => request.Ids.Count == 0 ? view.All<T>()
        : request.Ids.Distinct().Select(id => view.Find<T>(id) ?? throw new RpcException(new Status(StatusCode.NotFound, $"{typeof(T).Name.ToLowerInvariant()} {id} not found")));

    private async Task<IEnumerable<UsageRow>> RowsAsync(StoreView view, Service service, ListUsageRequest.Types.Scope scope)
    {
        var usage = await collector.Grains.TryAsync(g => g.GetGrain<IServiceUsageGrain>(service.Id).GetCurrentAsync(), time);
        return scope == ListUsageRequest.Types.Scope.Tasks ? UsageRows.OfTasks(view, service, usage) : [UsageRows.OfService(view, service, usage)];
    }

    private async Task<IEnumerable<UsageRow>> RowsAsync(StoreView view, Node node, ServerCallContext context)
    {
        var row = UsageRows.OfNode(view, node, await collector.Grains.TryAsync(g => g.GetGrain<INodeUsageGrain>(node.Id).GetCurrentAsync(), time));
        if (row.MeasuredTasks == 0 && !TaskFacts.IsDown(node))
        {
            // Makes the node report with its next heartbeats.
            await ((Task)GetNodeUsage(new GetNodeUsageRequest { NodeId = node.Id }, context)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return [row];
    }
}

using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Asks the proxies about a service's recent requests.</summary>
public delegate Task<ReportedRequests> CollectRequests(
    StoreView view, string serviceId, CancellationToken cancellationToken);

/// <summary>Asks the agents of all proxy nodes for a service's recent requests.</summary>
internal sealed class ProxyRequests(INodeStreams streams, TimeProvider time)
{
    private const int Parallelism = 32;

    // Above all that a proxy keeps, and about 50 MiB for all proxies.
    private const int MaxGroupsPerNode = 20_000;
    private const int MaxGroups = 600_000;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(3650);

    /// <summary>Incomplete if a node that is not down has not replied.</summary>
    public async Task<ReportedRequests> CollectAsync(
        StoreView view, string serviceId, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var nodes = view.All<Node>().Where(node => !TaskFacts.IsDown(node)
            && ProxyItems.IsProxyNode(view.IngressConfig, node));
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = Parallelism,
            CancellationToken = cancellationToken,
        };
        var replies = new ConcurrentQueue<List<RequestGroup>?>();
        var count = 0;
        await Parallel.ForEachAsync(nodes.TakeWhile(_ => count < MaxGroups), options, async (node, stop) =>
        {
            var reply = await TryAskAsync(node.Id, serviceId, stop);
            Interlocked.Add(ref count, reply?.Count ?? 0);
            replies.Enqueue(reply);
        });
        var groups = replies.SelectMany(reply => reply ?? []).Where(IsValid);
        return new ReportedRequests([.. groups], now, IsComplete: !replies.Contains(null));
    }

    private static bool IsValid(RequestGroup group) =>
        group is { Count: > 0, AgeMilliseconds: >= 0 } && group.AgeMilliseconds < MaxAge.TotalMilliseconds;

    private async Task<List<RequestGroup>?> TryAskAsync(
        string nodeId, string serviceId, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(NodeTimeout, time);
        await using var link = cancellationToken.Register(timeout.Cancel);
        try
        {
            using var stream = await streams.OpenAsync(nodeId, StreamNames.Requests, timeout.Token);
            await stream.SendAsync(new RecentRequestsQuery { ServiceId = serviceId }, timeout.Token);
            var groups = new List<RequestGroup>();
            while (groups.Count < MaxGroupsPerNode
                && await stream.ReceiveAsync<RecentRequestsPage>(timeout.Token) is { Groups.Count: > 0 } page)
            {
                groups.AddRange(page.Groups);
            }

            return groups;
        }
        catch (Exception e) when (e is NodeStreamException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}

using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>One user's reading of the access log, in rounds. Each round reads all proxy nodes to their ends.</summary>
internal sealed class AccessLogSubscription(
    ReadAccessLogRequest request, Func<Caller> user, ISwarmStore store, INodeStreams streams, TimeProvider time)
{
    public static readonly TimeSpan FollowInterval = TimeSpan.FromMilliseconds(500);

    // Entries of the greatest size stay below the message limit of gRPC clients.
    private const int EntriesPerResponse = 500;

    private readonly Dictionary<string, NodeAccessLog> _nodes = [];
    private readonly ConcurrentQueue<string> _warnings = new();
    private readonly SemaphoreSlim _dialing = new(AccessLogMerge.Parallelism);
    private readonly Timestamp _startedAt = Timestamp.FromDateTimeOffset(time.GetUtcNow());
    private bool _isFirstRound = true;

    /// <exception cref="UseCaseException">The log is off.</exception>
    public async Task RunAsync(Func<ReadAccessLogResponse, Task> send, CancellationToken cancellationToken)
    {
        try
        {
            await ReadRoundAsync(send, cancellationToken);
            _isFirstRound = false;
            while (request.Follow)
            {
                await time.DelayAsync(FollowInterval, cancellationToken);
                await ReadRoundAsync(send, cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(_nodes.Values.Select(node => node.CloseAsync()));
        }
    }

    private async Task ReadRoundAsync(Func<ReadAccessLogResponse, Task> send, CancellationToken cancellationToken)
    {
        var view = store.Current;
        AccessLogRequests.RequireLog(view.IngressConfig);
        var query = new AccessLogQuery { Filter = request.Filter ?? new AccessLogFilter() };
        if (_isFirstRound && request.HasTail)
        {
            query.Tail = request.Tail;
        }

        new AccessLogScope(view, user()).Restrict(query);
        var connected = await ConnectAsync(view, cancellationToken);
        await foreach (var entries in AccessLogMerge.ReadAsync(connected, query, cancellationToken))
        {
            foreach (var chunk in entries.Chunk(EntriesPerResponse))
            {
                await SendAsync(chunk, send);
            }
        }

        await SendAsync([], send);
        foreach (var node in _nodes.Values)
        {
            node.SkipBacklogBefore(_startedAt);
        }
    }

    // The scope is new for each response, because a slow client can stretch a round for hours.
    private async Task SendAsync(AccessLogEntry[] entries, Func<ReadAccessLogResponse, Task> send)
    {
        var scope = new AccessLogScope(store.Current, user());
        var shown = entries.Where(scope.MayRead);
        var response = new ReadAccessLogResponse { Entries = { shown.Select(scope.WithNames) } };
        while (_warnings.TryDequeue(out var warning))
        {
            response.Warnings.Add(warning);
        }

        if (response.Entries.Count > 0 || response.Warnings.Count > 0)
        {
            await send(response);
        }
    }

    /// <summary>Only the first round waits for connections, so that a dead node does not delay the others.</summary>
    private async Task<List<NodeAccessLog>> ConnectAsync(StoreView view, CancellationToken cancellationToken)
    {
        var proxies = view.All<Node>().Where(node => ProxyItems.IsProxyNode(view.IngressConfig, node)).ToList();
        if (proxies.Count == 0 && (_isFirstRound || _nodes.Count > 0))
        {
            _warnings.Enqueue("no node runs the ingress proxy");
        }

        foreach (var id in _nodes.Keys.Except(proxies.Select(node => node.Id)).ToList())
        {
            await _nodes[id].CloseAsync();
            _nodes.Remove(id);
        }

        await Task.WhenAll(proxies.Select(node => ConnectAsync(node, cancellationToken)));
        return [.. _nodes.Values.Where(node => node.IsConnected)];
    }

    private Task ConnectAsync(Node node, CancellationToken cancellationToken)
    {
        if (!_nodes.TryGetValue(node.Id, out var log))
        {
            var link = new AccessLogLink(node.Id, streams, _dialing, time);
            log = new NodeAccessLog(node.Id, link, new AccessLogWarnings(node.DisplayName(), _warnings.Enqueue, time));
            _nodes.Add(node.Id, log);
            if (!_isFirstRound)
            {
                log.SkipBacklogBefore(_startedAt);
            }
        }

        return log.ConnectAsync(node, waits: _isFirstRound, cancellationToken);
    }
}

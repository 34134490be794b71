using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Asks tasks over the streams to the agents.</summary>
internal sealed class TaskProbes(ISwarmStore store, INodeStreams streams, TimeProvider time) : ITaskProbes
{
    private const int MaxProxies = 3;

    // For the stream, and for the agent's own waits.
    private static readonly TimeSpan Overhead = TimeSpan.FromSeconds(4);

    public async Task<PageAnswer?> GetAsync(
        SwarmTask task, string url, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var view = store.Current;
        var request = new PageTestRequest { TaskId = task.Id, Url = url, Timeout = timeout.ToDuration() };

        // The proxy on the task's own node is the first to know the task, and is up if the task is.
        Node?[] own = [view.Find<Node>(task.NodeId)];
        var proxies = own.OfType<Node>().UnionBy(view.All<Node>(), node => node.Id)
            .Where(node => RequestDecisions.CanTest(view, node))
            .Take(MaxProxies)
            .Select(node => node.Id)
            .ToList();
        foreach (var nodeId in proxies)
        {
            var result = await TryAskAsync<PageTestResult>(
                nodeId, StreamNames.PageTest, request, timeout + Overhead, cancellationToken);
            if (result?.Answer is { } answer)
            {
                return answer;
            }
        }

        return null;
    }

    public async Task<IReadOnlyList<uint>> FindServerPortsAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        var request = new LiveTaskRequest { TaskId = task.Id };
        var result = await TryAskAsync<BackendProbeResult>(
            task.NodeId, StreamNames.BackendProbe, request, Overhead, cancellationToken);
        return result?.Ports ?? [];
    }

    private async Task<T?> TryAskAsync<T>(
        string nodeId, string protocol, IMessage request, TimeSpan limit, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        using var timeout = new CancellationTokenSource(Overhead, time);
        await using var link = cancellationToken.Register(timeout.Cancel);
        try
        {
            using var stream = await streams.OpenAsync(nodeId, protocol, timeout.Token);
            timeout.CancelAfter(limit);
            await stream.SendAsync(request, timeout.Token);
            return await stream.ReceiveAsync<T>(timeout.Token);
        }
        catch (Exception e) when (e is NodeStreamException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}

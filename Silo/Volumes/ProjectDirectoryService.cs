using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Deploying;

/// <summary>Asks agents whether they have a client's project directory.</summary>
internal sealed class ProjectDirectoryService(ISwarmStore store, INodeStreams streams, TimeProvider time) : ProjectDirectories.ProjectDirectoriesBase
{
    private const int MaxConcurrency = 32;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(20);

    public override async Task<LocateDirectoryResponse> LocateDirectory(LocateDirectoryRequest request, ServerCallContext context)
    {
        if (UserCall.Deployer is not null)
        {
            // A deployer may neither probe host paths nor mount them. Without a node, the client ships the files.
            return new LocateDirectoryResponse();
        }

        var first = request.NodeId.Length > 0 ? request.NodeId : store.ManagerId;
        var nodes = store.Current.All<Node>()
            .Where(n => n.Id == store.ManagerId
            || (n.Status?.State != NodeStatus.Types.State.Down && n.RunsSwarmd()))
            .Select(n => n.Id).OrderByDescending(id => id == first).ToList();
        var response = new LocateDirectoryResponse();

        // The machine of a removed node may have joined again, with its data but without the client's directory.
        var asksAll = request.NodeId.Length > 0 && store.Current.Find<Node>(request.NodeId) is null;
        foreach (var batch in nodes.Skip(1).Chunk(MaxConcurrency).Prepend([.. nodes.Take(1)]))
        {
            var answers = batch.Select(id => AskAsync(id, request, context.CancellationToken));
            response.Nodes.AddRange(await Task.WhenAll(answers));
            if (!asksAll && response.Nodes.Any(n => n.HasDirectory))
            {
                break;
            }
        }

        return response;
    }

    private async Task<DirectoryReport> AskAsync(string nodeId, LocateDirectoryRequest request, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(NodeTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            using var stream = await streams.OpenAsync(nodeId, DirectoryProbe.Protocol, stop.Token);
            await stream.SendAsync(request, stop.Token);
            var report = await stream.ReceiveAsync<DirectoryReport>(stop.Token);
            report.NodeId = nodeId;
            return report;
        }
        catch (Exception e) when (e is NodeStreamException || (e is OperationCanceledException && deadline.IsCancellationRequested))
        {
            return new DirectoryReport { NodeId = nodeId, Error = e is NodeStreamException ? e.Message : "it did not answer in time" };
        }
    }
}

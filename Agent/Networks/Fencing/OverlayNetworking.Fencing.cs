using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>What this node asks other routers about lost tasks and their machines.</content>
public sealed partial class OverlayNetworking
{
    /// <summary>Probes the router of a node, even a DOWN one. Null if this node cannot.</summary>
    public async Task<Way?> ProbeNodeAsync(string nodeId, CancellationToken cancellationToken)
    {
        var node = _state.Read((state, _) => state.Nodes.GetValueOrDefault(nodeId));
        return node is not null ? await ProbeRouterAsync(node.Number, cancellationToken) : null;
    }

    private async Task<bool> AnswersAsync(uint number, CancellationToken cancellationToken) =>
        await ProbeRouterAsync(number, cancellationToken) is not { Problem.Length: > 0 };

    private async Task<Way?> ProbeRouterAsync(uint number, CancellationToken cancellationToken)
    {
        if (_router.Applied?.Self is not { } self)
        {
            return null;
        }

        try
        {
            using var router = NetworkNamespace.Open(HostNames.RouterPath);
            using var echoes = new LinkProbe(new EchoPeerSocket(router), Time);
            var path = new Way();
            await echoes.MeasureAsync(Mesh.Hop(number), self.MeshMtu, path, cancellationToken);
            return path;
        }
        catch (NetworkException)
        {
            // The router is being repaired or removed.
            return null;
        }
    }

    private async Task<List<uint>> AskToDropAsync(string taskId, List<uint> nodes, CancellationToken cancellationToken)
    {
        if (_router.Peers?.Removal is { } removal)
        {
            return await removal.AskAsync(taskId, nodes, cancellationToken);
        }

        await Time.DelayAsync(Retries.First, cancellationToken);
        return nodes;
    }
}

using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Rpc;

/// <summary>Node resource usage, fetched from the manager that holds the node's session.</summary>
public sealed class UsageService(ISwarmStore store, UsageTable usages, PeerChannels peers, TimeProvider time) : Usages.UsagesBase
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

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
}

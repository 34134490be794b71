using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Users;

/// <summary>Authorizes each RPC by node role, and rejects removed nodes. Demotion takes effect immediately, before the certificate is renewed.</summary>
public sealed class Authorization(SecurityConfig security, ISwarmStore store)
{
    /// <summary>The calling node with its current role; null without a certificate.</summary>
    /// <exception cref="RpcException">PermissionDenied: it may not. Unavailable: this manager cannot find out.</exception>
    public async ValueTask<PeerIdentity?> AdmitAsync(ServerCallContext context)
    {
        var caller = CallerContext.Of(context, security);
        var isDemoted = IsDemoted(store.Current, caller) && !CallerContext.IsLocal(context);
        var refusal = RoleTable.Refuse(context.Method, caller, isDemoted);
        if (refusal is not null && isDemoted)
        {
            // It may have been promoted, and this replica be behind.
            isDemoted = IsDemoted(await ReadAsync(context.CancellationToken), caller);
            refusal = RoleTable.Refuse(context.Method, caller, isDemoted);
        }

        if (caller is not null && PeerRules.IsRemoved(store.Current, caller.NodeId) && !Serves(context.Method, caller))
        {
            refusal = RoleTable.Denied($"node {caller.NodeId} was removed from swarm");
        }

        return refusal is not null
            ? throw new RpcException(new Status(StatusCode.PermissionDenied, refusal))
            : isDemoted ? caller! with { Role = NodeRole.Worker } : caller;
    }

    private async Task<StoreView> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadAsync(cancellationToken);
        }
        catch (NotLeaderException e)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    private static bool Serves(string method, PeerIdentity removed) =>
        removed.Role == NodeRole.Manager && RoleTable.Of(method).HasFlag(Callers.RemovedManager);

    private static bool IsDemoted(StoreView view, PeerIdentity? caller) =>
        caller is { Role: NodeRole.Manager } && view.Find<Node>(caller.NodeId) is { Role: NodeRole.Worker };
}

using System.Net;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Managers;

/// <summary>Raft membership over gRPC (MGR-5). Only the leader admits a member.</summary>
public sealed class RaftMembershipService(GroupMembers members, ISwarmStore store, Nodes nodes, SecurityConfig security) : RaftMembership.RaftMembershipBase
{
    internal JoinFailures? Failures { get; init; }

    /// <inheritdoc />
    public override async Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
    {
        var nodeId = CallerContext.NodeIdOf(context, security);
        var source = CallerContext.AddressOf(context);
        var failure = new JoinFailure { NodeId = nodeId, Addr = request.Addr, Source = source };
        try
        {
            var response = await AdmitAsync(nodeId, request, context);
            Failures?.Remove(nodeId);
            return response;
        }
        catch (RpcException e)
        {
            failure.Error = e.Status.Detail;
            failure.IsUnreachable = failure.Error.StartsWith(JoinAdvice.NotConnected, StringComparison.Ordinal);
            Failures?.Add(failure);
            throw;
        }
    }

    private async Task<JoinResponse> AdmitAsync(string nodeId, JoinRequest request, ServerCallContext context)
    {
        var joiner =
            new NodeDescription { ProtocolLevel = request.ProtocolLevel, Capabilities = { request.Capabilities } };
        if (PromotionRules.Refusal(store.Current, joiner) is { } error)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, $"this node cannot join as a manager: {error}"));
        }

        var address = request.Addr;
        if (IPEndPoint.TryParse(address, out var endPoint) && endPoint.Address.Equals(IPAddress.Any) && CallerContext.AddressOf(context) is { Length: > 0 } seen)
        {
            address = new IPEndPoint(IPAddress.Parse(seen), endPoint.Port).ToString();
        }

        try
        {
            using var path = new JoinerPath(store, security, nodeId, address);
            await path.FindAsync(CallerContext.AddressOf(context), context.CancellationToken);
            var joined = await members.JoinAsync(nodeId, address, request.BootId, context.CancellationToken);
            var response = new JoinResponse { RaftId = joined.RaftId };
            response.Members.AddRange(store.Current.All<Manager>().Select(m => new RaftMember { RaftId = m.RaftId, NodeId = m.Id, Addr = m.Addr }));
            return response;
        }
        catch (JoinRefusedException e)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, e.Message));
        }
        catch (Exception e) when (e is NotLeaderException or MembershipChangeException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    /// <inheritdoc />
    public override Task<LeaveResponse> Leave(LeaveRequest request, ServerCallContext context) => UseCaseErrors.AnswerAsync(async () =>
    {
        var id = CallerContext.NodeIdOf(context, security);
        var manager = store.Current.All<Manager>().FirstOrDefault(m => m.RaftId == request.Node?.RaftId) ?? throw new UseCaseException(
            UseCaseError.NotFound, "raft: member unknown");
        if (manager.Id != id)
        {
            throw new UseCaseException(UseCaseError.PermissionDenied, "a manager can remove only itself from the Raft group; demote other managers");
        }

        var node = await nodes.GetAsync(id, context.CancellationToken);
        var spec = node.Spec.Clone();
        spec.DesiredRole = NodeRole.Worker;
        await nodes.UpdateAsync(id, node.Meta.Version, spec, context.CancellationToken);
        return new LeaveResponse();
    });
}

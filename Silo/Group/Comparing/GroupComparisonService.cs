using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Answers the report of another manager with this one's.</summary>
internal sealed class GroupComparisonService(
    ManagerOptions options, ISwarmStore store, OwnGroup own, GroupMonitor monitor, PeerVersions versions)
    : ManagerGroups.ManagerGroupsBase
{
    public override Task<CompareGroupsResponse> CompareGroups(CompareGroupsRequest request, ServerCallContext context)
    {
        if (own.IsForcing)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this manager is starting"));
        }

        // Without both group IDs, the caller could be a copy, whose removals do not count.
        var callerId = CallerContext.NodeIdOf(context, options.Security);
        versions.NoteReport(callerId);
        var isComparable = own.Id.Length > 0 && request.Report is { GroupId.Length: > 0, IsForcing: false };
        if (isComparable && !CallerContext.IsLocal(context) && CallerContext.LoginOf(context) is null)
        {
            monitor.Note(new GroupReport(request.Report) { NodeId = callerId });
        }

        // A manager that is still joining names no group, so the caller could not tell a rival's word from its own.
        var report = own.Report();
        var knowsRemoval = report.GroupId.Length > 0 && PeerRules.IsRemoved(store.Current, callerId);
        if (knowsRemoval && !report.RemovedIds.Contains(callerId))
        {
            report.RemovedIds.Add(callerId);
        }

        return Task.FromResult(new CompareGroupsResponse { Report = report });
    }
}

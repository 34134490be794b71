using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Group;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;
using ClusterStatusRpc = SwarmOrleans.Contracts.ClusterStatus;

namespace SwarmOrleans.Silo.Managers;

/// <summary>Collects the status of each manager. One that does not respond within a second is reported as unreachable.</summary>
/// <param name="store">This manager's replica.</param>
/// <param name="peers">Calls to the others.</param>
/// <param name="time">Clock.</param>
/// <param name="own">This manager's own end of such a call: behind NAT it may not reach itself at the address that others dial.</param>
public sealed class ClusterStatusService(ISwarmStore store, PeerChannels peers, TimeProvider time, Func<ManagerGroupService>? own = null)
    : ClusterStatusRpc.ClusterStatusBase
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    /// <inheritdoc />
    public override async Task<GetClusterStatusResponse> GetClusterStatus(GetClusterStatusRequest request, ServerCallContext context)
    {
        var view = store.Current;
        var managers = view.All<Manager>().OrderBy(m => m.Id, StringComparer.Ordinal).ToList();
        var answers = await Task.WhenAll(managers.Select(m => AskAsync(m, context)));
        var foremost = answers.Max(a => a?.AppliedIndex) ?? 0;

        // A leader that has been replaced without noticing leads an older term.
        var leader = answers.Where(a => a?.IsLeader == true).MaxBy(a => a!.Term);
        var response = new GetClusterStatusResponse { AnsweredBy = store.ManagerId, DataBytes = view.Size, DataLimitBytes = view.Cluster?.Spec?.DataLimitBytes ?? 0 };
        response.BackupPolicy = view.Cluster?.Spec?.BackupPolicy ?? new BackupPolicy();
        response.Managers.AddRange(managers.Zip(answers, (manager, answer) => new ManagerReport
        {
            NodeId = manager.Id,
            Hostname = view.Find<Node>(manager.Id)?.Description?.Hostname ?? "",
            Addr = manager.Addr,
            IsLeader = manager.Addr == leader?.Addr,
            IsJoining = answer?.Members.Contains(manager.Addr) == false || leader?.Members.Contains(manager.Addr) == false || leader?.Joining == manager.Addr,
            IsReachable = answer is not null,
            KnowsLeader = answer?.Addr.Length > 0,
            AppliedIndex = answer?.AppliedIndex ?? 0,
            LastLogTerm = answer?.LastLogTerm ?? 0,
            LastLogIndex = answer?.LastLogIndex ?? 0,
            Lag = answer is null ? 0 : foremost - answer.AppliedIndex,
            Problem = manager.Problem,
            Backup = answer?.Backup,
        }));
        return response;
    }

    private async Task<GetLeaderResponse?> AskAsync(Manager manager, ServerCallContext context)
    {
        var request = new GetLeaderRequest();
        try
        {
            return own is not null && manager.Id == store.ManagerId
                ? await own().GetLeader(request, context)
                : await new ManagerGroup.ManagerGroupClient(peers.To(manager.Addr)).GetLeaderAsync(
                    request, deadline: time.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: context.CancellationToken);
        }
        catch (RpcException) when (!context.CancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}

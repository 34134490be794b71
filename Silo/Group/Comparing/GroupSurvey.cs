using System.Runtime.CompilerServices;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Group;

/// <summary>Exchanges reports with other managers.</summary>
internal sealed class GroupSurvey(PeerChannels peers, SecurityConfig security)
{
    // Dead machines take this long.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Asks the addresses at once, and the leaders that they name. Yields the answers as they come.</summary>
    public async IAsyncEnumerable<GroupReport> AskAllAsync(
        GroupReport own, IEnumerable<string> addresses, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var asked = new HashSet<string> { "" };
        var calls = addresses.Where(asked.Add).Select(address => AskAsync(own, address, cancellationToken)).ToList();
        while (calls.Count > 0)
        {
            var call = await Task.WhenAny(calls);
            calls.Remove(call);
            var report = await call;
            cancellationToken.ThrowIfCancellationRequested();
            if (report is null)
            {
                continue;
            }

            yield return report;
            if (!report.IsLeader && report.Leader != own.Addr && asked.Add(report.Leader))
            {
                calls.Add(AskAsync(own, report.Leader, cancellationToken));
            }
        }
    }

    /// <summary>Null if no manager of this cluster answers.</summary>
    public async Task<GroupReport?> AskAsync(GroupReport own, string address, CancellationToken cancellationToken)
    {
        var deadline = security.Time.GetUtcNow().UtcDateTime + CallTimeout;
        var options = new CallOptions(deadline: deadline, cancellationToken: cancellationToken);
        try
        {
            var client = new ManagerGroups.ManagerGroupsClient(peers.To(address));
            return (await client.CompareGroupsAsync(new CompareGroupsRequest { Report = own }, options)).Report;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return await AskEarlierVersionAsync(own, address, options);
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            return null;
        }
    }

    private async Task<GroupReport?> AskEarlierVersionAsync(GroupReport own, string address, CallOptions options)
    {
        var report = new GroupReport { Addr = address, NodeId = security.Paths.NodeIdAt(address) ?? "" };
        try
        {
            var client = new ManagerGroup.ManagerGroupClient(peers.To(address));
            var answer = await client.GetLeaderAsync(new GetLeaderRequest(), options);
            report.Addr = answer.IsLeader ? answer.Addr : address;
            report.Leader = answer.Addr;
            report.IsLeader = answer.IsLeader;
            report.Term = answer.Term;
            report.Members.AddRange(answer.Members);
            return report;
        }
        catch (RpcException e) when (e.Status.Detail.EndsWith(PeerRules.Removal(own.NodeId), StringComparison.Ordinal))
        {
            report.RemovedIds.Add(own.NodeId);
            return report;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            return null;
        }
    }
}

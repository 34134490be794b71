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

    /// <summary>Called with the address of each manager that answers, but is too old to send a report.</summary>
    public Action<string>? OnTooOld { get; init; }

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

    /// <summary>Null if no manager of this cluster answers with a report.</summary>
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
            OnTooOld?.Invoke(address);
            return null;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            return null;
        }
    }
}

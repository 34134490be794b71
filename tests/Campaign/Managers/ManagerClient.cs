using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>Calls to one manager over its control socket, which no fault of the network cuts: a manager that is cut off is asked, too.</summary>
internal sealed class ManagerClient(Machine machine)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Until when a call that begins now is waited for.</summary>
    public static DateTime Deadline => TimeProvider.System.GetUtcNow().UtcDateTime + CallTimeout;

    public Machine Machine => machine;

    public Contracts.Control.ControlClient Control => machine.Host.Swarmd.Control;

    /// <summary>Address of the manager that leads, as this one knows it.</summary>
    public async Task<string?> LeaderAsync() => (await ManagersAsync()).FirstOrDefault(m => m.Leader)?.Addr;

    /// <summary>How many managers this one finds reachable; 0 when it does not answer.</summary>
    public async Task<int> ReachableAsync()
    {
        var managers = await ManagersAsync();
        return managers.Exists(m => m.Leader) ? managers.Count(m => m.Reachability == RaftMemberStatus.Types.Reachability.Reachable) : 0;
    }

    private async Task<List<ManagerStatus>> ManagersAsync()
    {
        try
        {
            var nodes = await Control.ListNodesAsync(new ListNodesRequest(), deadline: Deadline);
            return [.. nodes.Nodes.Select(n => n.ManagerStatus).OfType<ManagerStatus>()];
        }
        catch (RpcException)
        {
            return [];
        }
    }
}

using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>Calls to one manager over its control socket, which no fault of the network cuts: a manager that is cut off is asked, too.</summary>
internal sealed class ManagerClient : IDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly GrpcChannel _channel;

    public ManagerClient(Machine machine)
    {
        Machine = machine;
        _channel = GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
        {
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(50),
            MaxReconnectBackoff = TimeSpan.FromMilliseconds(200),
            HttpHandler = UnixSocketHandler.To(machine.Socket),
        });
    }

    /// <summary>Until when a call that begins now is waited for.</summary>
    public static DateTime Deadline => TimeProvider.System.GetUtcNow().UtcDateTime + CallTimeout;

    public Machine Machine { get; }

    public Contracts.Control.ControlClient Control => new(_channel);

    /// <summary>Address of the manager that leads, as this one knows it.</summary>
    public async Task<string?> LeaderAsync() => (await ManagersAsync()).FirstOrDefault(m => m.Leader)?.Addr;

    /// <summary>How many managers this one finds reachable; 0 when it does not answer.</summary>
    public async Task<int> ReachableAsync()
    {
        var managers = await ManagersAsync();
        return managers.Exists(m => m.Leader) ? managers.Count(m => m.Reachability == RaftMemberStatus.Types.Reachability.Reachable) : 0;
    }

    public void Dispose() => _channel.Dispose();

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

using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Admission;
using SwarmOrleans.Silo.Dispatching.Clones;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Loops;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Registers the sessions of agents, and the monitor of nodes that have none.</summary>
internal static class DispatcherServices
{
    // Four thousand task states, each with a long error.
    private const int LargestReport = 16 << 20;

    public static void AddDispatcher(this IServiceCollection services)
    {
        services.AddSingleton(DispatcherOf);
        services.AddRpc<DispatcherService>(LargestReport);
        services.AddSingleton(s => new CloneProbeService(s.Get<DispatcherCore>(), s.Replica()));
        services.AddRpc<CloneProbeService>();
        services.AddBackground((s, stop) => s.Get<DispatcherCore>().RunAsync(stop));
        services.AddLeaderLoop((store, s) => new NodeMonitorLoop(
            store, s.Get<IManagerReachability>().IsReachable, s.Time(), logger: s.Logger<NodeMonitorLoop>()));
    }

    private static DispatcherCore DispatcherOf(IServiceProvider s) => new(s.Replica(), s.Ids(), new DispatcherOptions
    {
        TimeProvider = s.Time(),
        Logger = s.Logger<DispatcherCore>(),
        ProbeRemoteAgent = new CloneProbeClient(s.Get<PeerChannels>(), s.Time()).ProbeAgentAsync,
        HasRefusedConnectionsWithin = s.Get<ConnectionAdmission>().HasRefusedWithin,
        WaitForTurn = new Turnstile().PassAsync,
        Random = new Random(s.Replica().ManagerId.GetHashCode(StringComparison.Ordinal)),
    });
}

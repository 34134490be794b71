using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Loops;

namespace SwarmOrleans.Silo.Group;

/// <summary>Registers what a manager knows of the others.</summary>
internal static class GroupServices
{
    public static void AddGroup(this IServiceCollection services)
    {
        services.AddSingleton<RaftGroup>();
        services.AddSingleton<PeerVersions>();
        services.AddSingleton(s => new OwnGroup(s.Get<ManagerOptions>(), s.Replica(), s.Get<RaftGroup>()));
        services.AddSingleton(s => s.Get<GroupMonitor>().Splits);
        services.AddSingleton(s => new GroupMonitor(
            s.Get<ManagerOptions>(), s.Replica(), s.Get<OwnGroup>(), s.Get<PeerChannels>(), s.Get<PeerVersions>()));
        services.AddSingleton(s => new GroupComparisonService(
            s.Get<ManagerOptions>(), s.Replica(), s.Get<OwnGroup>(), s.Get<GroupMonitor>(), s.Get<PeerVersions>()));
        services.AddRpc<GroupComparisonService>();
        services.AddSingleton(ConnectionsOf);
        services.AddSingleton(s => new ManagerAddresses(s.Replica(), s.Get<ManagerOptions>()));
        services.AddBackground((s, stop) => s.Get<ManagerAddresses>().RunAsync(stop));
        services.AddBackground((s, stop) => s.Get<ManagerAddresses>().FindPublicAddressAsync(stop));
        services.AddSingleton(
            s => new PathProbeService(s.Replica(), s.Get<ManagerAddresses>(), s.Get<ManagerOptions>()));
        services.AddRpc<PathProbeService>();
        services.AddSingleton(HealthOf);
        services.AddSingleton<IManagerHealth>(s => s.Get<ManagerHealth>());
        services.AddSingleton<IManagerReachability>(s => s.Get<ManagerHealth>());
    }

    private static PeerConnections ConnectionsOf(IServiceProvider s)
    {
        var group = s.Get<OwnGroup>();
        return new PeerConnections(s.Replica())
        {
            GroupId = () => group.Id,
            IsForeign = group.IsForeign,
            Versions = s.Get<PeerVersions>(),
        };
    }

    private static ManagerHealth HealthOf(IServiceProvider s)
    {
        var group = s.Get<RaftGroup>();
        return new ManagerHealth(
            s.Replica(), () => group.Log, () => group.Members?.Joining, s.Get<PeerChannels>(), s.Time());
    }
}

using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Csi;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Registers what every feature may use, and the silo.</summary>
internal static class HostServices
{
    public static void AddHost(
        this IServiceCollection services, ManagerOptions options, ManagerContext context, PeerChannels peers)
    {
        services.AddSingleton(options);
        services.AddSingleton(options.Security);
        services.AddSingleton(options.LoggerFactory);
        services.AddSingleton(options.TimeProvider);
        services.AddSingleton(options.CsiPlugins);
        services.AddSingleton<IIdSource>(RandomIdSource.Secure);
        services.AddSingleton(context);
        services.AddSingleton<ISwarmStore>(new DeployerStore(context.Serving));
        services.AddSingleton(peers);
        services.AddSingleton(new RaftListener(options.AdvertiseRemoteApi));
        services.AddSingleton(new SiloLink(context.Replica) { Resolve = options.Security.Paths.EndPointOf });
        services.AddSingleton(s => new SiloHost(
            context.Replica,
            options,
            s.Get<PeerConnections>(),
            s.Get<SiloLink>(),
            s.Get<ManagerHistory>(),
            s.Get<RetirementRunner>)
        {
            Inspector = s.Get<ITaskInspector>,
        });
        services.AddSingleton<ISiloGrains>(s => s.Get<SiloHost>());
    }
}

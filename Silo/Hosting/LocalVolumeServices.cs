using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Registers streams to agents, and the local volume services on top of them.</summary>
internal static class LocalVolumeServices
{
    // Enough for the names of all of a node's volumes.
    private const int LargestReport = 4 << 20;

    public static void AddLocalVolumes(this IServiceCollection services, ManagerOptions options, ISwarmStore store, NodeStreamBroker streams, IIdSource ids)
    {
        var agents = new VolumeAgents(streams, options.TimeProvider);
        var operations = new VolumeOperations(store, agents, ids);
        services.AddSingleton<INodeStreams>(streams);
        services.AddSingleton<IVolumeAgents>(agents);
        services.AddSingleton(new LocalVolumeService(
            new LocalVolumeCatalog(store, agents), operations, new VolumeArchives(store, operations, agents, options.TimeProvider), options.Security));
        services.AddGrpc().AddServiceOptions<LocalVolumeService>(o => o.MaxReceiveMessageSize = LargestReport);
    }
}

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Control;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>The parts of a manager's image store.</summary>
internal sealed class ImageServices : IDisposable
{
    private const int LargestRequest = 4 << 20;

    private readonly ManagerOptions _options;
    private readonly CancellationToken _lifetime;

    // Connections of its own, so that layers do not delay forwarded proposals.
    private readonly PeerChannels _channels;

    public ImageServices(ManagerOptions options, ISwarmStore store, CancellationToken lifetime)
    {
        (_options, _lifetime, _channels) = (options, lifetime, new PeerChannels(options.Security));
        var time = options.TimeProvider;
        Replica = new BlobReplica(store, new BlobDirectory(options.State.ImageDirectory), new GrpcBlobPeers(_channels, time), time, options.LoggerFactory.CreateLogger<BlobReplica>());
        Upkeep = new ImageUpkeep(store, Replica, time, options.LoggerFactory.CreateLogger<ImageUpkeep>());
    }

    public BlobReplica Replica { get; }

    public ImageUpkeep Upkeep { get; }

    /// <summary>Registers the gRPC services, over the store that checks deployers.</summary>
    public void AddTo(IServiceCollection services, ISwarmStore store)
    {
        var catalog = new ImageCatalog(store, _options.TimeProvider);
        services.AddSingleton(new ImageService(store, catalog, new ImagePushes(store, Replica, catalog, _lifetime), Replica));
        services.AddSingleton(new ImageTransferService(store, Replica, _options.Security, _options.TimeProvider));
        services.AddGrpc().AddServiceOptions<ImageService>(o => o.MaxReceiveMessageSize = LargestRequest).AddServiceOptions<ImageTransferService>(o => o.MaxReceiveMessageSize = LargestRequest);
    }

    public void Dispose() => _channels.Dispose();
}

using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;

namespace SwarmOrleans.Silo.Images;

/// <summary>Registers the image store.</summary>
internal static class ImageServices
{
    private const int LargestRequest = 4 << 20;
    private const string ChannelsKey = "images";

    public static void AddImages(this IServiceCollection services)
    {
        // Connections of its own, so that layers do not delay forwarded proposals.
        services.AddKeyedSingleton(ChannelsKey, (s, _) => new PeerChannels(s.Get<SecurityConfig>()));
        services.AddSingleton(ReplicaOf);
        services.AddSingleton<ImageCatalog>();
        services.AddSingleton(s =>
            new ImageEviction(s.Serving(), s.Get<BlobReplica>(), s.Time(), s.Logger<ImageEviction>()));
        services.AddSingleton(s => new ImagePushes(
            s.Store(),
            s.Get<BlobReplica>(),
            s.Get<ImageCatalog>(),
            s.Get<ImageEviction>(),
            s.Get<ManagerContext>().Stopping));
        services.AddRpc<ImageService>(LargestRequest);
        services.AddRpc<ImageTransferService>(LargestRequest);
        services.AddBackground(KeepBlobsAsync);
        services.AddLeaderLoop((store, s) => new ImageExpiryLoop(store, s.Time(), s.Logger<ImageExpiryLoop>()));
        services.AddLeaderLoop((store, s) => new TagCheckLoop(store, s.Get<ManagerOptions>().Registries, s.Time()));
    }

    private static async Task KeepBlobsAsync(IServiceProvider s, CancellationToken cancellationToken)
    {
        var disks = s.Get<ManagerOptions>().Disks;
        var eviction = s.Get<ImageEviction>();
        var upkeep = new ImageUpkeep(s.Serving(), s.Get<BlobReplica>(), eviction, s.Time(), s.Logger<ImageUpkeep>());
        disks.Add(eviction);
        try
        {
            await upkeep.RunAsync(cancellationToken);
        }
        finally
        {
            disks.Remove(eviction);
        }
    }

    private static BlobReplica ReplicaOf(IServiceProvider s)
    {
        var options = s.Get<ManagerOptions>();
        var directory = new BlobDirectory(options.State.ImageDirectory, options.Disks);
        var peers = new GrpcBlobPeers(s.GetRequiredKeyedService<PeerChannels>(ChannelsKey), s.Time());
        return new BlobReplica(s.Serving(), directory, peers, s.Time(), s.Logger<BlobReplica>());
    }
}

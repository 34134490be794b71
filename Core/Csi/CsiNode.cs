using SwarmOrleans.Contracts;
using Feature = SwarmOrleans.Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;

namespace SwarmOrleans.Csi;

/// <summary>A plugin's node service (CSI-11).</summary>
internal sealed class CsiNode(CsiConnection connection) : ICsiNode
{
    // A hung plugin must not delay the node's registration.
    private static readonly TimeSpan InfoTimeout = TimeSpan.FromSeconds(3);

    private readonly V1.Node.NodeClient _client = new(connection.Channel);

    public CsiEndpoint Endpoint => connection.Endpoint;

    /// <summary>Null if the plugin does not respond or has no node service.</summary>
    public async Task<NodeCSIInfo?> DescribeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var info = await connection.CallAsync(_client.NodeGetInfoAsync, new V1.NodeGetInfoRequest(), cancellationToken, InfoTimeout);
            return new NodeCSIInfo
            {
                PluginName = Endpoint.Name,
                NodeId = info.NodeId,
                MaxVolumesPerNode = info.MaxVolumesPerNode,
                AccessibleTopology = info.AccessibleTopology is { } topology ? CsiMessages.FromCsi(topology) : null,
            };
        }
        catch (CsiException)
        {
            return null;
        }
    }

    public async Task MountAsync(VolumeAssignment volume, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        var publish = new V1.NodePublishVolumeRequest
        {
            VolumeId = volume.VolumeId,
            TargetPath = Endpoint.TargetPath(volume.Id),
            VolumeCapability = CsiMessages.Capability(volume.AccessMode),
            Readonly = volume.AccessMode.Sharing == VolumeAccessMode.Types.Sharing.ReadOnly,
            PublishContext = { volume.PublishContext },
            VolumeContext = { volume.VolumeContext },
            Secrets = { secrets },
        };
        CreateDirectory(Endpoint.TargetPath(""));
        if (await StagesAsync(cancellationToken))
        {
            publish.StagingTargetPath = Endpoint.StagingPath(volume.Id);
            CreateDirectory(publish.StagingTargetPath);
            var stage = new V1.NodeStageVolumeRequest
            {
                VolumeId = volume.VolumeId,
                StagingTargetPath = publish.StagingTargetPath,
                VolumeCapability = publish.VolumeCapability,
                PublishContext = { volume.PublishContext },
                VolumeContext = { volume.VolumeContext },
                Secrets = { secrets },
            };
            await connection.CallAsync(_client.NodeStageVolumeAsync, stage, cancellationToken);
        }

        await connection.CallAsync(_client.NodePublishVolumeAsync, publish, cancellationToken);
    }

    public async Task UnmountAsync(MountRecord mount, CancellationToken cancellationToken)
    {
        var (id, target, staging) = (mount.CsiVolumeId, mount.Plugin.TargetPath(mount.Id), mount.Plugin.StagingPath(mount.Id));
        await connection.UndoAsync(_client.NodeUnpublishVolumeAsync, new V1.NodeUnpublishVolumeRequest { VolumeId = id, TargetPath = target }, cancellationToken);
        if (await StagesAsync(cancellationToken))
        {
            await connection.UndoAsync(_client.NodeUnstageVolumeAsync, new V1.NodeUnstageVolumeRequest { VolumeId = id, StagingTargetPath = staging }, cancellationToken);
        }

        // Never recursive: a faulty plugin may have left the data mounted.
        if (Endpoint.PropagatedPath is null && Directory.Exists(staging) && !Directory.EnumerateFileSystemEntries(staging).Any())
        {
            Directory.Delete(staging);
        }
    }

    private async Task<bool> StagesAsync(CancellationToken cancellationToken) =>
        (await connection.CallAsync(_client.NodeGetCapabilitiesAsync, new V1.NodeGetCapabilitiesRequest(), cancellationToken))
        .Capabilities.Any(c => c.Rpc?.Type == Feature.StageUnstageVolume);

    // A managed plugin has a file system of its own, and creates its directories itself.
    private void CreateDirectory(string path)
    {
        if (Endpoint.PropagatedPath is null)
        {
            Directory.CreateDirectory(Endpoint.Root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            Directory.CreateDirectory(path);
        }
    }
}

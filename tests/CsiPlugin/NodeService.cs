using Grpc.Core;
using SwarmOrleans.Csi.V1;
using Feature = SwarmOrleans.Csi.V1.NodeServiceCapability.Types.RPC.Types.Type;

namespace SwarmOrleans.CsiPlugin;

internal sealed class NodeService(LoopPlugin plugin) : Node.NodeBase
{
    private readonly string _node = plugin.NodeId;

    public override Task<NodeGetInfoResponse> NodeGetInfo(NodeGetInfoRequest request, ServerCallContext context) =>
        Task.FromResult(new NodeGetInfoResponse { NodeId = _node, AccessibleTopology = new() { Segments = { ["host"] = _node } } });

    public override Task<NodeGetCapabilitiesResponse> NodeGetCapabilities(NodeGetCapabilitiesRequest request, ServerCallContext context)
    {
        NodeServiceCapability[] features = plugin.Stages ? [new() { Rpc = new() { Type = Feature.StageUnstageVolume } }] : [];
        return Task.FromResult(new NodeGetCapabilitiesResponse { Capabilities = { features } });
    }

    public override Task<NodeStageVolumeResponse> NodeStageVolume(NodeStageVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, _node, context, async volume =>
        {
            var path = request.StagingTargetPath;
            Rules.Advertised(plugin.Stages);
            Rules.Usable(volume, request.VolumeCapability, request.Secrets);
            var device = DeviceOf(volume, request.VolumeId, request.VolumeContext, request.PublishContext);
            Rules.Precondition(volume.Staged.TryAdd(_node, path) || volume.Staged[_node] == path, "the volume is staged at another path");
            RequireDirectory(path);
            await (request.VolumeCapability.Block is null ? plugin.Disks.MountAsync(device, path, "rw") : Task.CompletedTask);
            return new NodeStageVolumeResponse();
        });

    public override Task<NodePublishVolumeResponse> NodePublishVolume(NodePublishVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, _node, context, async volume =>
        {
            var (path, access) = (request.TargetPath, request.Readonly ? "ro" : "rw");
            Rules.Usable(volume, request.VolumeCapability, request.Secrets);
            var device = DeviceOf(volume, request.VolumeId, request.VolumeContext, request.PublishContext);
            Rules.Precondition(!plugin.Stages || volume.Staged.GetValueOrDefault(_node) == request.StagingTargetPath, "the volume is not staged at staging_target_path");
            Rules.Precondition(volume.Published.TryAdd(_node, path) || volume.Published[_node] == path, "the volume is published at another path");
            RequireDirectory(Path.GetDirectoryName(path) ?? "");
            if (request.VolumeCapability.Block is not null)
            {
                await (File.Exists(path) ? Task.CompletedTask : File.WriteAllTextAsync(path, ""));
                await plugin.Disks.MountAsync(device, path, $"bind,{access}");
            }
            else
            {
                Directory.CreateDirectory(path);
                await (plugin.Stages ? plugin.Disks.MountAsync(request.StagingTargetPath, path, $"bind,{access}") : plugin.Disks.MountAsync(device, path, access));
            }

            return new NodePublishVolumeResponse();
        });

    public override Task<NodeUnpublishVolumeResponse> NodeUnpublishVolume(NodeUnpublishVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, _node, context, async volume =>
        {
            await UnmountAsync(volume.Published, request.TargetPath);
            FileSystemInfo target = Directory.Exists(request.TargetPath) ? new DirectoryInfo(request.TargetPath) : new FileInfo(request.TargetPath);
            if (target.Exists)
            {
                target.Delete();
            }

            return new NodeUnpublishVolumeResponse();
        });

    public override Task<NodeUnstageVolumeResponse> NodeUnstageVolume(NodeUnstageVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, _node, context, async volume =>
        {
            Rules.Advertised(plugin.Stages);
            Rules.Precondition(!volume.Published.ContainsKey(_node), "the volume is still published");
            await UnmountAsync(volume.Staged, request.StagingTargetPath);
            return new NodeUnstageVolumeResponse();
        });

    private Task UnmountAsync(Dictionary<string, string> mounts, string path)
    {
        Rules.Argument(path.Length > 0 && (!mounts.Remove(_node, out var mounted) || mounted == path), "the path must be that of the mount");
        return plugin.Disks.UnmountAsync(path);
    }

    private string DeviceOf(PoolVolume volume, string id, IReadOnlyDictionary<string, string> volumeContext, IReadOnlyDictionary<string, string> publishContext)
    {
        var device = volume.Attached.GetValueOrDefault(_node);
        Rules.Precondition(!plugin.Attaches || device is not null, "the volume is not attached to this node");
        Rules.Argument(volumeContext.GetValueOrDefault("image") == id && publishContext.GetValueOrDefault("device") == device, "the contexts must be the controller's");
        return device ?? plugin.Pool.ImageOf(id);
    }

    private void RequireDirectory(string path)
    {
        Rules.Argument(Path.IsPathRooted(path) && (plugin.IsManaged || Directory.Exists(path)), $"the caller must create the directory {path}");
        Directory.CreateDirectory(path);
    }
}

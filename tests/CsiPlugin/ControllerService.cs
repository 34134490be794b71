using Grpc.Core;
using SwarmOrleans.Csi.V1;
using Feature = SwarmOrleans.Csi.V1.ControllerServiceCapability.Types.RPC.Types.Type;

namespace SwarmOrleans.CsiPlugin;

internal sealed class ControllerService(LoopPlugin plugin) : Controller.ControllerBase
{
    private const long DefaultSize = 16 << 20;

    public override Task<ControllerGetCapabilitiesResponse> ControllerGetCapabilities(ControllerGetCapabilitiesRequest request, ServerCallContext context)
    {
        Feature[] features = plugin.Attaches ? [Feature.CreateDeleteVolume, Feature.PublishUnpublishVolume] : [Feature.CreateDeleteVolume];
        return Task.FromResult(new ControllerGetCapabilitiesResponse { Capabilities = { features.Select(f => new ControllerServiceCapability { Rpc = new() { Type = f } }) } });
    }

    public override Task<CreateVolumeResponse> CreateVolume(CreateVolumeRequest request, ServerCallContext context)
    {
        var id = request.Name.Length > 0 ? $"vol-{request.Name}" : "";
        return plugin.Pool.RunAsync(id, "", context, async volume =>
        {
            Rules.Argument(request.VolumeCapabilities is [{ AccessTypeCase: not 0, AccessMode.Mode: not 0 }], "one capability with access type and mode is required");
            var (capability, size) = (request.VolumeCapabilities[0], request.CapacityRange?.RequiredBytes is > 0 and long required ? required : DefaultSize);
            Rules.Argument(capability.Block is not null || IsSingleNode(capability), "ext4 cannot be mounted on several nodes");
            Rules.Require(volume.Size == 0 || (volume.Size, volume.Capability) == (size, $"{capability}"), StatusCode.AlreadyExists, "a different volume has this name");
            if (volume.Size == 0)
            {
                await using (var image = File.Create(plugin.Pool.ImageOf(id)))
                {
                    image.SetLength(size);
                }

                await (capability.Block is null ? plugin.Disks.FormatAsync(plugin.Pool.ImageOf(id)) : Task.CompletedTask);
                (volume.Size, volume.Capability, volume.Password) = (size, $"{capability}", request.Secrets.GetValueOrDefault("password"));
            }

            var created = new Volume { VolumeId = id, CapacityBytes = size, VolumeContext = { request.Parameters, { "image", id } } };
            created.AccessibleTopology.Add(request.AccessibilityRequirements?.Requisite ?? []);
            return new CreateVolumeResponse { Volume = created };
        });
    }

    public override Task<DeleteVolumeResponse> DeleteVolume(DeleteVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, "", context, volume =>
        {
            Rules.Authenticated(volume, request.Secrets);
            Rules.Precondition(volume.Attached.Count + volume.Staged.Count + volume.Published.Count == 0, "the volume is in use");
            File.Delete(plugin.Pool.ImageOf(request.VolumeId));
            volume.Size = 0;
            return Task.FromResult(new DeleteVolumeResponse());
        });

    public override Task<ControllerPublishVolumeResponse> ControllerPublishVolume(ControllerPublishVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, request.NodeId, context, async volume =>
        {
            Rules.Advertised(plugin.Attaches);
            Rules.Argument(request is { NodeId.Length: > 0, Readonly: false }, "node_id is required, and PUBLISH_READONLY is not advertised");
            Rules.Usable(volume, request.VolumeCapability, request.Secrets);
            Rules.Precondition(!IsSingleNode(request.VolumeCapability) || volume.Attached.Keys.All(n => n == request.NodeId), "the volume is attached to another node");
            var device = volume.Attached.GetValueOrDefault(request.NodeId) ?? await plugin.Disks.AttachAsync(plugin.Pool.ImageOf(request.VolumeId));
            volume.Attached[request.NodeId] = device;
            return new ControllerPublishVolumeResponse { PublishContext = { ["device"] = device } };
        });

    public override Task<ControllerUnpublishVolumeResponse> ControllerUnpublishVolume(ControllerUnpublishVolumeRequest request, ServerCallContext context) =>
        plugin.Pool.RunAsync(request.VolumeId, request.NodeId, context, async volume =>
        {
            Rules.Advertised(plugin.Attaches);
            Rules.Argument(request.NodeId.Length > 0, "node_id is required");
            Rules.Authenticated(volume, request.Secrets);
            var wasMounted = volume.Staged.Remove(request.NodeId) | volume.Published.Remove(request.NodeId);
            Rules.Precondition(!wasMounted || plugin.Pool.IsPoweredOff(request.NodeId), "the node has not unstaged the volume");
            await (volume.Attached.Remove(request.NodeId, out var device) ? plugin.Disks.DetachAsync(device) : Task.CompletedTask);
            return new ControllerUnpublishVolumeResponse();
        });

    private static bool IsSingleNode(VolumeCapability capability) => capability.AccessMode.Mode <= VolumeCapability.Types.AccessMode.Types.Mode.SingleNodeReaderOnly;
}

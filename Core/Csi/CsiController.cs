using Grpc.Core;
using SwarmOrleans.Contracts;
using Feature = SwarmOrleans.Csi.V1.ControllerServiceCapability.Types.RPC.Types.Type;
using PluginService = SwarmOrleans.Csi.V1.PluginCapability.Types.Service.Types.Type;

namespace SwarmOrleans.Csi;

/// <summary>A plugin's controller service. Calls that the plugin does not advertise are skipped (CSI-6).</summary>
internal sealed class CsiController(CsiConnection connection, HashSet<Feature?> features, bool hasTopology) : ICsiController
{
    private readonly V1.Controller.ControllerClient _client = new(connection.Channel);

    // Capabilities are not cached: a plugin can be upgraded behind its socket.
    public static async Task<ICsiController> ConnectAsync(CsiConnection connection, CancellationToken cancellationToken)
    {
        var (identity, controller) = (new V1.Identity.IdentityClient(connection.Channel), new V1.Controller.ControllerClient(connection.Channel));
        var plugin = await connection.CallAsync(identity.GetPluginCapabilitiesAsync, new V1.GetPluginCapabilitiesRequest(), cancellationToken);
        var services = plugin.Capabilities.Select(c => c.Service?.Type).ToHashSet();
        var features = services.Contains(PluginService.ControllerService)
            ? (await connection.CallAsync(controller.ControllerGetCapabilitiesAsync, new V1.ControllerGetCapabilitiesRequest(), cancellationToken)).Capabilities
            : [];
        return new CsiController(connection, [.. features.Select(c => c.Rpc?.Type)], services.Contains(PluginService.VolumeAccessibilityConstraints));
    }

    public async Task<VolumeInfo> CreateAsync(VolumeSpec spec, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        var request = CsiMessages.Creation(spec, secrets);
        if (request.AccessibilityRequirements is not null && !hasTopology)
        {
            throw new CsiException($"CSI plugin {connection.Endpoint.Name} does not support topology requirements", StatusCode.InvalidArgument);
        }

        if (!features.Contains(Feature.CreateDeleteVolume))
        {
            return new VolumeInfo { VolumeId = request.Name, VolumeContext = { request.Parameters }, AccessibleTopology = { spec.AccessibilityRequirements?.Requisite ?? [] } };
        }

        return (await connection.CallAsync(_client.CreateVolumeAsync, request, cancellationToken)).Volume is { VolumeId.Length: > 0 } created
            ? CsiMessages.Info(created)
            : throw new CsiException($"CSI plugin {connection.Endpoint.Name} returned no volume id", StatusCode.Internal);
    }

    public Task DeleteAsync(Volume volume, IDictionary<string, string> secrets, CancellationToken cancellationToken) => features.Contains(Feature.CreateDeleteVolume)
        ? connection.UndoAsync(_client.DeleteVolumeAsync, new V1.DeleteVolumeRequest { VolumeId = volume.VolumeInfo.VolumeId, Secrets = { secrets } }, cancellationToken)
        : Task.CompletedTask;

    public async Task<IDictionary<string, string>> PublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        var request = new V1.ControllerPublishVolumeRequest
        {
            VolumeId = volume.VolumeInfo.VolumeId,
            NodeId = csiNodeId,
            VolumeCapability = CsiMessages.Capability(volume.Spec.AccessMode),
            VolumeContext = { volume.VolumeInfo.VolumeContext },
            Secrets = { secrets },
        };
        return features.Contains(Feature.PublishUnpublishVolume)
            ? (await connection.CallAsync(_client.ControllerPublishVolumeAsync, request, cancellationToken)).PublishContext
            : [];
    }

    // NOT_FOUND is a failure here: by the specification, it means that the volume may still be attached.
    public Task UnpublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        var request = new V1.ControllerUnpublishVolumeRequest { VolumeId = volume.VolumeInfo.VolumeId, NodeId = csiNodeId, Secrets = { secrets } };
        return features.Contains(Feature.PublishUnpublishVolume) ? connection.CallAsync(_client.ControllerUnpublishVolumeAsync, request, cancellationToken) : Task.CompletedTask;
    }
}

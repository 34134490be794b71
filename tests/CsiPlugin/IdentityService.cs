using Grpc.Core;
using SwarmOrleans.Csi.V1;
using Feature = SwarmOrleans.Csi.V1.PluginCapability.Types.Service.Types.Type;

namespace SwarmOrleans.CsiPlugin;

internal sealed class IdentityService(LoopPlugin plugin) : Identity.IdentityBase
{
    public override Task<GetPluginInfoResponse> GetPluginInfo(GetPluginInfoRequest request, ServerCallContext context) =>
        Task.FromResult(new GetPluginInfoResponse { Name = "loop.test", VendorVersion = "1" });

    public override Task<ProbeResponse> Probe(ProbeRequest request, ServerCallContext context) => Task.FromResult(new ProbeResponse { Ready = true });

    public override Task<GetPluginCapabilitiesResponse> GetPluginCapabilities(GetPluginCapabilitiesRequest request, ServerCallContext context)
    {
        Feature[] features = plugin.HasController ? [Feature.ControllerService, Feature.VolumeAccessibilityConstraints] : [];
        return Task.FromResult(new GetPluginCapabilitiesResponse { Capabilities = { features.Select(f => new PluginCapability { Service = new() { Type = f } }) } });
    }
}

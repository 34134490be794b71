using SwarmOrleans.Contracts;
using SwarmOrleans.Csi;

namespace SwarmOrleans.Testing;

/// <summary>A call to a plugin: create, delete, attach, detach, mount or unmount.</summary>
public sealed record CsiCall(string Name, string Volume, string Node = "")
{
    public override string ToString() => $"{Name} {Volume} {Node}".TrimEnd();
}

/// <summary>One node's CSI plugin, which passes every call to the test.</summary>
public sealed class FakeCsiPlugin(string nodeId, Func<CsiCall, CancellationToken, Task> handle) : ICsiPlugins, ICsiController, ICsiNode
{
    public CsiEndpoint Endpoint { get; } = new("loop", "", "/csi");

    /// <summary>From where the volumes that it creates are accessible.</summary>
    public IReadOnlyList<Topology> Topologies { get; init; } = [];

    public Task<IReadOnlyList<NodeCSIInfo>> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<NodeCSIInfo>>([new() { PluginName = Endpoint.Name, NodeId = nodeId }]);

    public Task<ICsiController> ControllerAsync(string name, CancellationToken cancellationToken) => Task.FromResult<ICsiController>(this);

    public Task<ICsiNode> NodeAsync(string name, CancellationToken cancellationToken) => Task.FromResult<ICsiNode>(this);

    public async Task<VolumeInfo> CreateAsync(VolumeSpec spec, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        var id = $"vol-{spec.Annotations.Name}";
        await handle(new("create", id), cancellationToken);
        return new VolumeInfo { VolumeId = id, AccessibleTopology = { Topologies } };
    }

    public Task DeleteAsync(Volume volume, IDictionary<string, string> secrets, CancellationToken cancellationToken) =>
        handle(new("delete", volume.VolumeInfo.VolumeId), cancellationToken);

    public async Task<IDictionary<string, string>> PublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken)
    {
        await handle(new("attach", volume.VolumeInfo.VolumeId, csiNodeId), cancellationToken);
        return new Dictionary<string, string> { ["device"] = csiNodeId };
    }

    public Task UnpublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken) =>
        handle(new("detach", volume.VolumeInfo.VolumeId, csiNodeId), cancellationToken);

    public Task MountAsync(VolumeAssignment volume, IDictionary<string, string> secrets, CancellationToken cancellationToken) =>
        handle(new("mount", volume.VolumeId, nodeId), cancellationToken);

    public Task UnmountAsync(MountRecord mount, CancellationToken cancellationToken) => handle(new("unmount", mount.CsiVolumeId, nodeId), cancellationToken);
}

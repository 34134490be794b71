using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;
using Mode = SwarmOrleans.Contracts.VolumeAccessMode.Types;
using Availability = SwarmOrleans.Contracts.VolumeSpec.Types.VolumeAvailability;
using State = SwarmOrleans.Contracts.VolumePublishStatus.Types.State;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Cluster volumes, and the CSI plugins of nodes.</summary>
internal static class VolumeMappings
{
    private static readonly EnumNames<Mode.Scope> Scopes = new(
        word => $"invalid Scope: \"{word}\"; must be single or multi", (Mode.Scope.SingleNode, "single"), (Mode.Scope.MultiNode, "multi"));

    private static readonly EnumNames<Mode.Sharing> Sharings = new(
        word => $"invalid Sharing: \"{word}\"; must be none, readonly, onewriter or all",
        (Mode.Sharing.None, "none"),
        (Mode.Sharing.ReadOnly, "readonly"),
        (Mode.Sharing.OneWriter, "onewriter"),
        (Mode.Sharing.All, "all"));

    private static readonly EnumNames<Availability> Availabilities = new(
        word => $"invalid Availability: \"{word}\"; must be active, pause or drain",
        (Availability.Active, "active"),
        (Availability.Pause, "pause"),
        (Availability.Drain, "drain"));

    private static readonly EnumNames<State> States = new(
        refusal: null,
        (State.PendingPublish, "pending-publish"),
        (State.Published, "published"),
        (State.PendingNodeUnpublish, "pending-node-unpublish"),
        (State.PendingUnpublish, "pending-controller-unpublish"));

    private static readonly JsonMapping<Topology> Topology = new JsonMapping<Topology>().Map("Segments", t => t.Segments);

    private static readonly JsonMapping<Mode.MountVolume> FileSystem = new JsonMapping<Mode.MountVolume>()
        .Text("FsType", m => m.FsType, (m, v) => m.FsType = v)
        .Texts("MountFlags", m => m.MountFlags);

    private static readonly JsonMapping<VolumeAccessMode> AccessMode = new JsonMapping<VolumeAccessMode>()
        .Word("Scope", Scopes, m => m.Scope, (m, v) => m.Scope = v)
        .Word("Sharing", Sharings, m => m.Sharing, (m, v) => m.Sharing = v)
        .Object("MountVolume", FileSystem, m => m.Mount, (m, v) => m.Mount = v)
        .Object("BlockVolume", new JsonMapping<Mode.BlockVolume>(), m => m.Block, (m, v) => m.Block = v);

    private static readonly JsonMapping<TopologyRequirement> Requirement = new JsonMapping<TopologyRequirement>()
        .Objects("Requisite", Topology, r => r.Requisite)
        .Objects("Preferred", Topology, r => r.Preferred);

    private static readonly JsonMapping<CapacityRange> Capacity = new JsonMapping<CapacityRange>()
        .Number("RequiredBytes", c => c.RequiredBytes, (c, v) => c.RequiredBytes = v, always: true)
        .Number("LimitBytes", c => c.LimitBytes, (c, v) => c.LimitBytes = v, always: true);

    private static readonly JsonMapping<VolumeSecret> Secret = new JsonMapping<VolumeSecret>()
        .Text("Key", s => s.Key, (s, v) => s.Key = v, always: true)
        .Text("Secret", s => s.Secret, (s, v) => s.Secret = v, always: true);

    private static readonly JsonMapping<VolumeSpec> Spec = new JsonMapping<VolumeSpec>()
        .Text("Group", s => s.Group, (s, v) => s.Group = v)
        .Object("AccessMode", AccessMode, s => s.AccessMode, (s, v) => s.AccessMode = v)
        .Object("AccessibilityRequirements", Requirement, s => s.AccessibilityRequirements, (s, v) => s.AccessibilityRequirements = v)
        .Object("CapacityRange", Capacity, s => s.CapacityRange, (s, v) => s.CapacityRange = v)
        .Objects("Secrets", Secret, s => s.Secrets)
        .Word("Availability", Availabilities, s => s.Availability, (s, v) => s.Availability = v);

    private static readonly JsonMapping<VolumePublishStatus> PublishStatus = new JsonMapping<VolumePublishStatus>()
        .Text("NodeID", s => s.NodeId)
        .Word("State", States, s => s.State)
        .Map("PublishContext", s => s.PublishContext);

    private static readonly JsonMapping<VolumeInfo> Info = new JsonMapping<VolumeInfo>()
        .Number("CapacityBytes", i => i.CapacityBytes)
        .Map("VolumeContext", i => i.VolumeContext)
        .Text("VolumeID", i => i.VolumeId)
        .Objects("AccessibleTopology", Topology, i => i.AccessibleTopology);

    private static readonly JsonMapping<Volume> Cluster = new JsonMapping<Volume>()
        .Stored(v => v.Id, v => v.Meta)
        .Object("Spec", Spec, v => v.Spec)
        .Objects("PublishStatus", PublishStatus, v => v.PublishStatus)
        .Object("Info", Info, v => v.VolumeInfo);

    public static JsonMapping<Volume> Volume { get; } = new JsonMapping<Volume>()
        .Group("ClusterVolume", Cluster)
        .Time("CreatedAt", v => v.Meta?.CreatedAt)
        .Text("Driver", v => v.Spec.Driver.Name)
        .Map("Labels", v => v.Spec.Annotations.Labels, nullWhenEmpty: true)
        .Text("Mountpoint", _ => "", always: true)
        .Text("Name", v => v.Spec.Annotations.Name)
        .Map("Options", v => v.Spec.Driver.Options, nullWhenEmpty: true)
        .Text("Scope", _ => "global")
        .Group("Status", new JsonMapping<Volume>().Text("Error", ErrorOf), v => ErrorOf(v).Length > 0);

    /// <summary>The body of a creation. The access mode stays null for a local volume.</summary>
    public static JsonMapping<VolumeSpec> Creation { get; } = new JsonMapping<VolumeSpec>()
        .Text("Name", s => s.Annotations.Name, (s, v) => s.Annotations.Name = v)
        .Text("Driver", s => s.Driver.Name, (s, v) => s.Driver.Name = v)
        .Map("DriverOpts", s => s.Driver.Options)
        .Map("Labels", s => s.Annotations.Labels)
        .Group("ClusterVolumeSpec", Spec, begin: s => s.AccessMode = new VolumeAccessMode()).Since(42);

    public static JsonMapping<VolumeSpec> Update { get; } = new JsonMapping<VolumeSpec>().Group("Spec", Spec);

    public static JsonMapping<NodeCSIInfo> Plugin { get; } = new JsonMapping<NodeCSIInfo>()
        .Text("PluginName", p => p.PluginName)
        .Text("NodeID", p => p.NodeId)
        .Number("MaxVolumesPerNode", p => p.MaxVolumesPerNode)
        .Object("AccessibleTopology", Topology, p => p.AccessibleTopology);

    private static string ErrorOf(Volume volume) => volume.PublishStatus.Select(s => s.Message).FirstOrDefault(m => m.Length > 0, volume.Error);
}

using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Nodes.</summary>
internal static class NodeMappings
{
    internal static readonly EnumNames<NodeSpec.Types.Availability> Availabilities = new(
        word => $"invalid Availability: \"{word}\"",
        (NodeSpec.Types.Availability.Active, "active"),
        (NodeSpec.Types.Availability.Pause, "pause"),
        (NodeSpec.Types.Availability.Drain, "drain"));

    private static readonly EnumNames<NodeStatus.Types.State> States = new(
        refusal: null,
        (NodeStatus.Types.State.Unknown, "unknown"),
        (NodeStatus.Types.State.Down, "down"),
        (NodeStatus.Types.State.Ready, "ready"),
        (NodeStatus.Types.State.Disconnected, "disconnected"));

    private static readonly EnumNames<RaftMemberStatus.Types.Reachability> Reachabilities = new(
        refusal: null,
        (RaftMemberStatus.Types.Reachability.Unknown, "unknown"),
        (RaftMemberStatus.Types.Reachability.Unreachable, "unreachable"),
        (RaftMemberStatus.Types.Reachability.Reachable, "reachable"));

    private static readonly JsonMapping<Resources> Resources = new JsonMapping<Resources>()
        .Number("NanoCPUs", r => r.NanoCpus)
        .Number("MemoryBytes", r => r.MemoryBytes)
        .Objects("GenericResources", CommonMappings.GenericResource, r => r.Generic);

    private static readonly JsonMapping<PluginDescription> Plugin = new JsonMapping<PluginDescription>()
        .Text("Type", p => p.Type)
        .Text("Name", p => p.Name);

    private static readonly JsonMapping<EngineDescription> Engine = new JsonMapping<EngineDescription>()
        .Text("EngineVersion", e => e.EngineVersion)
        .Map("Labels", e => e.Labels)
        .Objects("Plugins", Plugin, e => e.Plugins);

    private static readonly JsonMapping<NodeDescription> Description = new JsonMapping<NodeDescription>()
        .Text("Hostname", d => d.Hostname)
        .Object("Platform", CommonMappings.Platform, d => d.Platform ?? new Platform())
        .Object("Resources", Resources, d => d.Resources ?? new Resources())
        .Object("Engine", Engine, d => d.Engine ?? new EngineDescription())
        .Object("TLSInfo", TlsInfo, d => d.TlsInfo ?? new NodeTLSInfo())
        .Objects("CSIInfo", VolumeMappings.Plugin, d => d.CsiInfo).Since(42);

    private static readonly JsonMapping<NodeStatus> Status = new JsonMapping<NodeStatus>()
        .Word("State", States, s => s.State)
        .Text("Message", MessageOf)
        .Text("Addr", s => s.Addr);

    private static readonly JsonMapping<ManagerStatus> Manager = new JsonMapping<ManagerStatus>()
        .Flag("Leader", m => m.Leader)
        .Word("Reachability", Reachabilities, m => m.Reachability)
        .Text("Addr", m => m.Addr);

    /// <summary>The words for the two roles.</summary>
    public static EnumNames<NodeRole> Roles { get; } =
        new(word => $"invalid Role: \"{word}\"", (NodeRole.Worker, "worker"), (NodeRole.Manager, "manager"));

    public static JsonMapping<NodeTLSInfo> TlsInfo => TlsMapping.Instance;

    public static JsonMapping<NodeSpec> Spec { get; } = new JsonMapping<NodeSpec>()
        .Text("Name", s => s.Annotations?.Name ?? "", (s, v) => s.Annotations.Name = v)
        .Map("Labels", s => s.Annotations?.Labels, always: true)
        .Word("Role", Roles, s => s.DesiredRole, (s, v) => s.DesiredRole = v)
        .Word("Availability", Availabilities, s => s.Availability, (s, v) => s.Availability = v);

    public static JsonMapping<Node> Node { get; } = new JsonMapping<Node>()
        .Stored(n => n.Id, n => n.Meta)
        .Object("Spec", Spec, n => n.Spec ?? new NodeSpec())
        .Object("Description", Description, n => n.Description ?? new NodeDescription())
        .Object("Status", Status, n => n.Status ?? new NodeStatus())
        .Object("ManagerStatus", Manager, n => n.ManagerStatus);

    public static string StateWord(NodeStatus? status) => States.Word(status?.State ?? NodeStatus.Types.State.Unknown).ToString();

    public static string AvailabilityWord(NodeSpec? spec) => Availabilities.Word(spec?.Availability ?? NodeSpec.Types.Availability.Active).ToString();

    public static string ReachabilityWord(ManagerStatus? status) =>
        Reachabilities.Word(status?.Reachability ?? RaftMemberStatus.Types.Reachability.Unknown).ToString();

    private static class TlsMapping
    {
        public static readonly JsonMapping<NodeTLSInfo> Instance = new JsonMapping<NodeTLSInfo>()
            .Text("TrustRoot", t => t.TrustRoot.ToStringUtf8())
            .Bytes("CertIssuerSubject", t => t.CertIssuerSubject)
            .Bytes("CertIssuerPublicKey", t => t.CertIssuerPublicKey);
    }

    // Docker's API has no field for conditions.
    private static string MessageOf(NodeStatus status)
    {
        var messages = NodeConditions.Current(status).Select(condition => condition.Message).Prepend(status.Message);
        return string.Join("; ", messages.Where(message => message.Length > 0));
    }
}

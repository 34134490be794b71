using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Shapes;

/// <summary>Nodes.</summary>
internal static class NodeShapes
{
    internal static readonly EnumWords<NodeSpec.Types.Availability> Availabilities = new(
        word => $"invalid Availability: \"{word}\"",
        (NodeSpec.Types.Availability.Active, "active"),
        (NodeSpec.Types.Availability.Pause, "pause"),
        (NodeSpec.Types.Availability.Drain, "drain"));

    private static readonly EnumWords<NodeStatus.Types.State> States = new(
        refusal: null,
        (NodeStatus.Types.State.Unknown, "unknown"),
        (NodeStatus.Types.State.Down, "down"),
        (NodeStatus.Types.State.Ready, "ready"),
        (NodeStatus.Types.State.Disconnected, "disconnected"));

    private static readonly EnumWords<RaftMemberStatus.Types.Reachability> Reachabilities = new(
        refusal: null,
        (RaftMemberStatus.Types.Reachability.Unknown, "unknown"),
        (RaftMemberStatus.Types.Reachability.Unreachable, "unreachable"),
        (RaftMemberStatus.Types.Reachability.Reachable, "reachable"));

    private static readonly JsonShape<Resources> Resources = new JsonShape<Resources>()
        .Number("NanoCPUs", r => r.NanoCpus)
        .Number("MemoryBytes", r => r.MemoryBytes)
        .Objects("GenericResources", CommonShapes.GenericResource, r => r.Generic);

    private static readonly JsonShape<PluginDescription> Plugin = new JsonShape<PluginDescription>()
        .Text("Type", p => p.Type)
        .Text("Name", p => p.Name);

    private static readonly JsonShape<EngineDescription> Engine = new JsonShape<EngineDescription>()
        .Text("EngineVersion", e => e.EngineVersion)
        .Map("Labels", e => e.Labels)
        .Objects("Plugins", Plugin, e => e.Plugins);

    private static readonly JsonShape<NodeDescription> Description = new JsonShape<NodeDescription>()
        .Text("Hostname", d => d.Hostname)
        .Object("Platform", CommonShapes.Platform, d => d.Platform ?? new Platform())
        .Object("Resources", Resources, d => d.Resources ?? new Resources())
        .Object("Engine", Engine, d => d.Engine ?? new EngineDescription())
        .Object("TLSInfo", TlsInfo, d => d.TlsInfo ?? new NodeTLSInfo());

    private static readonly JsonShape<NodeStatus> Status = new JsonShape<NodeStatus>()
        .Word("State", States, s => s.State)
        .Text("Message", s => s.Message)
        .Text("Addr", s => s.Addr);

    private static readonly JsonShape<ManagerStatus> Manager = new JsonShape<ManagerStatus>()
        .Flag("Leader", m => m.Leader)
        .Word("Reachability", Reachabilities, m => m.Reachability)
        .Text("Addr", m => m.Addr);

    /// <summary>The words for the two roles.</summary>
    public static EnumWords<NodeRole> Roles { get; } =
        new(word => $"invalid Role: \"{word}\"", (NodeRole.Worker, "worker"), (NodeRole.Manager, "manager"));

    public static JsonShape<NodeTLSInfo> TlsInfo => TlsShape.Instance;

    public static JsonShape<NodeSpec> Spec { get; } = new JsonShape<NodeSpec>()
        .Text("Name", s => s.Annotations?.Name ?? "", (s, v) => s.Annotations.Name = v)
        .Map("Labels", s => s.Annotations?.Labels, always: true)
        .Word("Role", Roles, s => s.DesiredRole, (s, v) => s.DesiredRole = v)
        .Word("Availability", Availabilities, s => s.Availability, (s, v) => s.Availability = v);

    public static JsonShape<Node> Node { get; } = new JsonShape<Node>()
        .Stored(n => n.Id, n => n.Meta)
        .Object("Spec", Spec, n => n.Spec ?? new NodeSpec())
        .Object("Description", Description, n => n.Description ?? new NodeDescription())
        .Object("Status", Status, n => n.Status ?? new NodeStatus())
        .Object("ManagerStatus", Manager, n => n.ManagerStatus);

    public static string StateWord(NodeStatus? status) => States.Word(status?.State ?? NodeStatus.Types.State.Unknown).ToString();

    public static string AvailabilityWord(NodeSpec? spec) => Availabilities.Word(spec?.Availability ?? NodeSpec.Types.Availability.Active).ToString();

    public static string ReachabilityWord(ManagerStatus? status) =>
        Reachabilities.Word(status?.Reachability ?? RaftMemberStatus.Types.Reachability.Unknown).ToString();

    private static class TlsShape
    {
        public static readonly JsonShape<NodeTLSInfo> Instance = new JsonShape<NodeTLSInfo>()
            .Text("TrustRoot", t => t.TrustRoot.ToStringUtf8())
            .Bytes("CertIssuerSubject", t => t.CertIssuerSubject)
            .Bytes("CertIssuerPublicKey", t => t.CertIssuerPublicKey);
    }
}

using System.Text.Json;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Networks and network attachments.</summary>
internal static class NetworkMappings
{
    private const string DefaultDriver = "overlay";
    private const string DefaultIpam = "default";

    private static readonly JsonMapping<IPAMConfig> Range = new JsonMapping<IPAMConfig>()
        .Text("Subnet", c => c.Subnet, (c, v) => c.Subnet = v)
        .Text("IPRange", c => c.Range, (c, v) => c.Range = v)
        .Text("Gateway", c => c.Gateway, (c, v) => c.Gateway = v)
        .Map("AuxiliaryAddresses", c => c.Reserved);

    // As the engine has it: the driver is a word.
    private static readonly JsonMapping<IPAMOptions> Ipam = new JsonMapping<IPAMOptions>()
        .Text("Driver", i => i.Driver is { Name.Length: > 0 } driver ? driver.Name : DefaultIpam, (i, v) => (i.Driver ??= new Driver()).Name = v)
        .Map("Options", i => i.Driver?.Options, nullWhenEmpty: true)
        .Add(
            "Config",
            (json, name, ipam, version) =>
            {
                json.WriteStartArray(name);
                foreach (var range in ipam.Configs)
                {
                    Range.Write(json, range, version);
                }

                json.WriteEndArray();
            },
            (json, ipam, version) => ipam.Configs.AddRange(JsonValues.Items(json, element =>
            {
                var range = new IPAMConfig();
                Range.Read(element, range, version);
                return range;
            })));

    // As the swarm has it: the driver is an object.
    private static readonly JsonMapping<IPAMOptions> SwarmIpam = new JsonMapping<IPAMOptions>()
        .Object("Driver", CommonMappings.Driver, i => i.Driver ?? new Driver())
        .Objects("Configs", Range, i => i.Configs);

    private static readonly JsonMapping<NetworkSpec> SwarmSpec = new JsonMapping<NetworkSpec>()
        .Text("Name", s => s.Annotations?.Name ?? "")
        .Map("Labels", s => s.Annotations?.Labels, always: true)
        .Object("DriverConfiguration", CommonMappings.Driver, s => s.DriverConfig)
        .Flag("IPv6Enabled", s => s.Ipv6Enabled)
        .Flag("Internal", s => s.Internal)
        .Flag("Attachable", s => s.Attachable)
        .Flag("Ingress", s => s.Ingress)
        .Object("IPAMOptions", SwarmIpam, s => s.Ipam)
        .Text("Scope", _ => "swarm");

    private static readonly JsonMapping<Network> SwarmNetwork = new JsonMapping<Network>()
        .Stored(n => n.Id, n => n.Meta)
        .Object("Spec", SwarmSpec, n => n.Spec)
        .Object("DriverState", CommonMappings.Driver, n => n.DriverState)
        .Object("IPAMOptions", SwarmIpam, n => n.Ipam);

    /// <summary>A network as a task is attached to it.</summary>
    public static JsonMapping<NetworkAttachment> Attachment { get; } = new JsonMapping<NetworkAttachment>()
        .Object("Network", SwarmNetwork, a => a.Network ?? new Network())
        .Texts("Addresses", a => a.Addresses);

    /// <summary>A network as <c>/networks</c> answers it.</summary>
    public static JsonMapping<Network> Network { get; } = new JsonMapping<Network>()
        .Text("Name", n => n.Spec?.Annotations?.Name ?? "", always: true)
        .Text("Id", n => n.Id, always: true)
        .Time("Created", n => n.Meta?.CreatedAt)
        .Text("Scope", _ => "swarm")
        .Text("Driver", DriverOf, always: true)
        .Flag("EnableIPv4", _ => true).Since(48)
        .Flag("EnableIPv6", n => n.Spec?.Ipv6Enabled ?? false, always: true)
        .Object("IPAM", Ipam, n => n.Ipam ?? n.Spec?.Ipam ?? new IPAMOptions())
        .Flag("Internal", n => n.Spec?.Internal ?? false, always: true)
        .Flag("Attachable", n => n.Spec?.Attachable ?? false, always: true)
        .Flag("Ingress", n => n.Spec?.Ingress ?? false, always: true)
        .Add("ConfigFrom", (json, name, n, _) => WriteSource(json, name, n.Spec?.Network ?? ""), read: null)
        .Flag("ConfigOnly", _ => false, always: true)
        .Map("Options", n => n.DriverState?.Options ?? n.Spec?.DriverConfig?.Options, nullWhenEmpty: true)
        .Map("Labels", n => n.Spec?.Annotations?.Labels, nullWhenEmpty: true);

    /// <summary>The body of a create request.</summary>
    public static JsonMapping<NetworkCreation> Creation { get; } = new JsonMapping<NetworkCreation>()
        .Add("Name", null, (json, c, _) => c.Spec.Annotations.Name = JsonValues.Text(json))
        .Add("Driver", null, (json, c, _) => c.Spec.DriverConfig.Name = JsonValues.Text(json))
        .Add("Scope", null, (json, c, _) => c.Scope = JsonValues.Text(json))
        .Add("EnableIPv6", null, (json, c, _) => c.Spec.Ipv6Enabled = JsonValues.Flag(json))
        .Add("IPAM", null, (json, c, version) => Ipam.Read(json, c.Spec.Ipam = new IPAMOptions(), version))
        .Add("Internal", null, (json, c, _) => c.Spec.Internal = JsonValues.Flag(json))
        .Add("Attachable", null, (json, c, _) => c.Spec.Attachable = JsonValues.Flag(json))
        .Add("Ingress", null, (json, c, _) => c.Spec.Ingress = JsonValues.Flag(json))
        .Add("ConfigOnly", null, (json, _, _) => RefuseConfigOnly(JsonValues.Flag(json)))
        .Add("ConfigFrom", null, (json, c, _) => ReadSource(json, c.Spec))
        .Map("Options", c => c.Spec.DriverConfig.Options)
        .Map("Labels", c => c.Spec.Annotations.Labels);

    // A new network has no driver state yet.
    private static string DriverOf(Network network) =>
        network.DriverState?.Name is { Length: > 0 } allocated ? allocated : network.Spec?.DriverConfig?.Name is { Length: > 0 } asked ? asked : DefaultDriver;

    private static void WriteSource(Utf8JsonWriter json, JsonEncodedText name, string source)
    {
        json.WriteStartObject(name);
        json.WriteString("Network", source);
        json.WriteEndObject();
    }

    private static void ReadSource(JsonElement json, NetworkSpec spec)
    {
        if (json.ValueKind == JsonValueKind.Object && json.TryGetProperty("Network", out var network) && JsonValues.Text(network) is { Length: > 0 } source)
        {
            spec.Network = source;
        }
    }

    private static void RefuseConfigOnly(bool isConfigOnly)
    {
        if (isConfigOnly)
        {
            throw ApiException.BadRequest("ConfigOnly: a network that holds only a configuration belongs to one engine, not to the swarm");
        }
    }
}

/// <summary>A request to create a network.</summary>
internal sealed class NetworkCreation
{
    public NetworkSpec Spec { get; } = new() { Annotations = new Annotations(), DriverConfig = new Driver() };

    /// <summary>Empty, <c>local</c> or <c>swarm</c>.</summary>
    public string Scope { get; set; } = "";
}

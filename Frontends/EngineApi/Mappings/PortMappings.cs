using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Published ports, and how a service is reached.</summary>
internal static class PortMappings
{
    private static readonly EnumNames<PortConfig.Types.Protocol> Protocols = new(
        refusal: null, (PortConfig.Types.Protocol.Tcp, "tcp"), (PortConfig.Types.Protocol.Udp, "udp"), (PortConfig.Types.Protocol.Sctp, "sctp"));

    private static readonly EnumNames<PortConfig.Types.PublishMode> PublishModes = new(
        refusal: null, (PortConfig.Types.PublishMode.Ingress, "ingress"), (PortConfig.Types.PublishMode.Host, "host"));

    private static readonly EnumNames<EndpointSpec.Types.ResolutionMode> ResolutionModes = new(
        word => $"invalid resolution mode: \"{word}\"",
        (EndpointSpec.Types.ResolutionMode.Vip, "vip"), (EndpointSpec.Types.ResolutionMode.Dnsrr, "dnsrr"));

    private static readonly JsonMapping<Endpoint.Types.VirtualIP> VirtualAddress = new JsonMapping<Endpoint.Types.VirtualIP>()
        .Text("NetworkID", v => v.NetworkId)
        .Text("Addr", v => v.Addr);

    public static JsonMapping<PortConfig> Port { get; } = new JsonMapping<PortConfig>()
        .Text("Name", p => p.Name, (p, v) => p.Name = v)
        .Word("Protocol", Protocols, p => p.Protocol, (p, v) => p.Protocol = v)
        .Unsigned("TargetPort", p => p.TargetPort, (p, v) => p.TargetPort = Number(v))
        .Unsigned("PublishedPort", p => p.PublishedPort, (p, v) => p.PublishedPort = Number(v))
        .Word("PublishMode", PublishModes, p => p.PublishMode, (p, v) => p.PublishMode = v);

    public static JsonMapping<EndpointSpec> Spec { get; } = new JsonMapping<EndpointSpec>()
        .Word("Mode", ResolutionModes, e => e.Mode, (e, v) => e.Mode = v)
        .Objects("Ports", Port, e => e.Ports);

    public static JsonMapping<Endpoint> Endpoint { get; } = new JsonMapping<Endpoint>()
        .Add(
            "Spec",
            (json, name, endpoint, version) =>
            {
                json.WritePropertyName(name);
                // As in Docker, it is omitted for a service without an endpoint.
                if (endpoint is { Spec: { } spec } and ({ Ports.Count: > 0 } or { VirtualIps.Count: > 0 }))
                {
                    Spec.Write(json, spec, version);
                }
                else
                {
                    json.WriteStartObject();
                    json.WriteEndObject();
                }
            },
            read: null)
        .Objects("Ports", Port, e => e.Ports)
        .Objects("VirtualIPs", VirtualAddress, e => e.VirtualIps);

    private static uint Number(ulong port) =>
        port <= ushort.MaxValue ? (uint)port : throw new JsonMappingException($"must be a port from 0 to {ushort.MaxValue}");
}

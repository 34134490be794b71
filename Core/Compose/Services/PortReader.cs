using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Published ports, short (<c>"8080:80"</c>) and long.</summary>
internal static class PortReader
{
    public static EndpointSpec Read(MapReader service, MapReader deploy)
    {
        var endpoint = new EndpointSpec
        {
            Mode = deploy.Word("endpoint_mode", ("vip", EndpointSpec.Types.ResolutionMode.Vip), ("dnsrr", EndpointSpec.Types.ResolutionMode.Dnsrr)) ?? default,
        };
        endpoint.Ports.AddRange(service.List("ports").SelectMany(v => Read(service, v)).OrderBy(p => p.PublishedPort));
        return endpoint;
    }

    private static IReadOnlyList<PortConfig> Read(MapReader service, StackValue value)
    {
        var ports = value is StackMap ? Long(service.MapOf("ports", value)) : service.ParseOf("ports", value, Ports.Parse);
        if (ports[0].HostIp.Length > 0)
        {
            service.NoteCorrection(value.Location, $"ports: the port listens only on {ports[0].HostIp}");
        }

        return ports;
    }

    private static IReadOnlyList<PortConfig> Long(MapReader map)
    {
        var target = map.Text("target") ?? throw new StackFileException(map.Location, "ports: a target is required");
        var ports = map.ParseOf("ports", new StackScalar(map.Location, $"{map.Text("published") ?? "0"}:{target}/{map.Text("protocol") ?? "tcp"}", true), Ports.Parse);
        var mode = map.Word("mode", ("ingress", PortConfig.Types.PublishMode.Ingress), ("host", PortConfig.Types.PublishMode.Host)) ?? default;
        foreach (var port in ports)
        {
            port.HostIp = map.Parse("host_ip", Ports.HostAddress) ?? port.HostIp;

            // The routing mesh is IPv4 only.
            port.PublishMode = map.IsProject && port.HostIp.Contains(':', StringComparison.Ordinal) ? PortConfig.Types.PublishMode.Host : mode;
        }

        map.Ignore("ports.", "name", "app_protocol");
        map.End();
        return ports;
    }
}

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
        endpoint.Ports.AddRange(service.List("ports").SelectMany(v => v is StackMap ? Long(service.MapOf("ports", v)) : Short(service, v)).OrderBy(p => p.PublishedPort));
        return endpoint;
    }

    // An address before the ports belongs to one machine: a service is published on all.
    private static IReadOnlyList<PortConfig> Short(MapReader service, StackValue value)
    {
        var text = service.TextOf("ports", value);
        var colon = text.LastIndexOf(':');
        var before = colon < 0 ? -1 : text.LastIndexOf(':', Math.Max(0, colon - 1), Math.Max(0, colon));
        if (before >= 0)
        {
            service.Warnings.Ignored($"ports: the address {text[..before]}");
        }

        return service.ParseOf("ports", new StackScalar(value.Location, text[(before + 1)..].Replace("$", "$$", StringComparison.Ordinal), true), Ports.Parse);
    }

    private static IReadOnlyList<PortConfig> Long(MapReader map)
    {
        var target = map.Text("target") ?? throw new StackFileException(map.Location, "ports: a target is required");
        var ports = map.ParseOf("ports", new StackScalar(map.Location, $"{map.Text("published") ?? "0"}:{target}/{map.Text("protocol") ?? "tcp"}", true), Ports.Parse);
        var mode = map.Word("mode", ("ingress", PortConfig.Types.PublishMode.Ingress), ("host", PortConfig.Types.PublishMode.Host)) ?? default;
        foreach (var port in ports)
        {
            port.PublishMode = mode;
        }

        map.Ignore("ports.", "name", "host_ip", "app_protocol");
        map.End();
        return ports;
    }
}

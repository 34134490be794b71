using SwarmOrleans.Contracts;
using PublishMode = SwarmOrleans.Contracts.PortConfig.Types.PublishMode;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Reconciles the ports of a service's spec with its endpoint. Within a service, a port is identified by name, protocol, target port and host address.</summary>
public static class ServicePorts
{
    /// <summary>
    /// The spec's ports, each ingress port without a number with the one that it has already (PRT-3); 0 where one has still to be chosen. Unlike SwarmKit's,
    /// numbers stay when ports are added to the service or taken from it.
    /// </summary>
    public static IReadOnlyList<PortConfig> Wanted(EndpointSpec? spec, Endpoint? endpoint)
    {
        if (spec is null)
        {
            return [];
        }

        // Ports that differ only in the published number share an identity: each number is kept once.
        var kept = endpoint is null ? [] : endpoint.Ports.Where(p => p.PublishMode == PublishMode.Ingress).ToList();
        return [.. spec.Ports.Select(port => HasNumberToCome(port) ? Sticky(port, spec, kept) : port)];
    }

    /// <summary>True if the endpoint has exactly the spec's ports (PRT-5), ignoring the numbers of host-mode ports.</summary>
    public static bool IsAllocated(EndpointSpec? spec, Endpoint? endpoint)
    {
        if (spec is null || endpoint is null)
        {
            return spec is null && endpoint is null;
        }

        return spec.Ports.Count == endpoint.Ports.Count && spec.Ports.All(port => endpoint.Ports.Any(has => Serves(has, port)));
    }

    /// <summary>True when the host-mode ports of the spec are not those of the endpoint (PRT-4). A number that the node chooses is not looked at.</summary>
    public static bool HostPortsDiffer(EndpointSpec? spec, Endpoint? endpoint) => (spec?.Ports ?? []).Any(port =>
        port is { PublishMode: PublishMode.Host, PublishedPort: not 0 } && endpoint?.Ports.Contains(port) != true);

    /// <summary>The endpoint with this spec and these ports, keeping its other fields. Null if it would be empty.</summary>
    public static Endpoint? EndpointWith(Endpoint? endpoint, EndpointSpec? spec, IEnumerable<PortConfig> ports)
    {
        if (spec is null && endpoint is null or { VirtualIps.Count: 0 })
        {
            return null;
        }

        var next = new Endpoint { Spec = spec, Ports = { ports } };
        next.VirtualIps.AddRange(endpoint?.VirtualIps ?? []);
        return next;
    }

    /// <summary>The endpoint that is copied to the service's tasks (ALO-7): its spec and allocated ports.</summary>
    public static Endpoint? EndpointForTasks(Service service)
    {
        if (service.Spec.Endpoint is not { } spec)
        {
            return null;
        }

        var endpoint = new Endpoint { Spec = spec };
        if (service.Endpoint is { } allocated && spec.Equals(allocated.Spec))
        {
            endpoint.Ports.AddRange(allocated.Ports);
        }

        return endpoint;
    }

    /// <summary>True if the ports with the number of <paramref name="port"/> differ in their host addresses and nothing else, which lets them share it.</summary>
    internal static bool SharesNumber(IEnumerable<PortConfig> ports, PortConfig port)
    {
        var addresses = new HashSet<string>();
        return ports.Where(p => p.Protocol == port.Protocol && p.PublishedPort == port.PublishedPort)
            .All(p => p.HostIp.Length > 0 && addresses.Add(p.HostIp) && p.TargetPort == port.TargetPort && p.PublishMode == port.PublishMode);
    }

    /// <summary>The target ports of the routes, in order. Jobs have no routes.</summary>
    public static uint[] RoutedOf(ServiceSpec? spec) =>
        spec.IsRouted() ? [.. spec.ForwardedRoutes().Select(route => route.TargetPort).Distinct().Order()] : [];

    private static bool HasNumberToCome(PortConfig port) => port is { PublishMode: PublishMode.Ingress, PublishedPort: 0 };

    private static bool Serves(PortConfig has, PortConfig port) => port.PublishMode switch
    {
        PublishMode.Host => has.PublishMode == PublishMode.Host && IsSame(has, port),
        _ when port.PublishedPort == 0 => has is { PublishMode: PublishMode.Ingress, PublishedPort: not 0 } && IsSame(has, port),
        _ => has.Equals(port),
    };

    private static PortConfig Sticky(PortConfig port, EndpointSpec spec, List<PortConfig> kept)
    {
        var found = kept.FindIndex(p => IsSame(p, port) && !spec.Ports.Contains(p));
        if (found < 0)
        {
            return port;
        }

        var sticky = kept[found];
        kept.RemoveAt(found);
        return sticky;
    }

    private static bool IsSame(PortConfig a, PortConfig b) => a.Name == b.Name && a.Protocol == b.Protocol && a.TargetPort == b.TargetPort && a.HostIp == b.HostIp;
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Validates a spec's routes, and chooses how proxies reach its tasks.</summary>
internal static class RouteSettings
{
    private const int MaxRoutes = 100, MaxRanges = 200;

    /// <summary>Sets the spec's <see cref="EndpointSpec.RouteTransport"/>.</summary>
    /// <exception cref="UseCaseException">A route is invalid, or no proxy could reach the tasks.</exception>
    public static void Resolve(StoreView view, ServiceSpec spec, ServiceSpec? stored)
    {
        if (spec.Routes.Count == 0)
        {
            spec.Endpoint?.RouteTransport = RouteTransport.None;
            return;
        }

        Validate(spec);
        (spec.Endpoint ??= new EndpointSpec()).RouteTransport = TransportOf(view, spec, stored);
    }

    /// <summary>True for a port that other nodes can reach at the address of its task's node.</summary>
    public static bool IsOnHost(PortConfig port) => port is { PublishMode: PortConfig.Types.PublishMode.Host, Protocol: PortConfig.Types.Protocol.Tcp, HostIp: "" };

    private static void Validate(ServiceSpec spec)
    {
        if (Services.IsJob(spec) || spec.Routes.Count > MaxRoutes)
        {
            throw UseCaseException.Invalid(Services.IsJob(spec) ? "routes: a job cannot have routes" : $"routes: a service can have at most {MaxRoutes}");
        }

        var names = new HashSet<string>();
        foreach (var (index, route) in spec.Routes.Index())
        {
            var error = route.Allow.Count > MaxRanges ? $"at most {MaxRanges} ranges can be allowed" : RouteSyntax.ErrorOf(route);
            if (error is not null || !names.Add(route.Name))
            {
                throw UseCaseException.Invalid($"routes[{index}]: {error ?? $"{route.Name} is listed twice"}");
            }
        }
    }

    private static RouteTransport TransportOf(StoreView view, ServiceSpec spec, ServiceSpec? stored)
    {
        var drivers = spec.Networks().Select(n => view.Find<Network>(n.Target)?.DriverName()).ToList();
        if (drivers.Contains("null"))
        {
            throw UseCaseException.Invalid("routes: a service on the network none cannot have routes");
        }

        var unpublished = spec.Routes.FirstOrDefault(r => !spec.Endpoint.Ports.Any(p => IsOnHost(p) && p.TargetPort == r.TargetPort));
        return unpublished is null || drivers.Contains(NetworkFacts.Host) ? RouteTransport.Host
            : stored?.Endpoint?.RouteTransport == RouteTransport.Overlay || view.All<Node>().Any(n => n.UsesSwarmdOverlay()) ? RouteTransport.Overlay
            : view.All<Node>().All(n => n.Description is null || n.Description.RunsProcesses()) ? RouteTransport.Host
            : throw UseCaseException.Precondition(
                $"routes: no node provides swarmd's overlay networking; run swarmd as root on a Docker host, or publish port {unpublished.TargetPort} with mode=host");
    }
}

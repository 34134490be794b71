using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>Validates a spec's routes, and chooses how proxies reach its tasks.</summary>
internal static class RouteSettings
{
    private const int MaxRoutes = 100, MaxRanges = 200, MaxNames = 5;

    /// <summary>Sets the spec's <see cref="EndpointSpec.RouteTransport"/>.</summary>
    /// <exception cref="UseCaseException">A route is invalid, or no proxy could reach the tasks.</exception>
    public static void Resolve(StoreView view, ServiceSpec spec, ServiceSpec? stored)
    {
        ResponseHeaders.Validate(spec);
        if (spec.Routes.Count > 0)
        {
            Validate(spec);
        }

        if (!spec.IsRouted())
        {
            spec.Endpoint?.RouteTransport = RouteTransport.None;
            return;
        }

        (spec.Endpoint ??= new EndpointSpec()).RouteTransport = TransportOf(view, spec, stored);
    }

    /// <summary>True for a port that other nodes can reach at the address of its task's node.</summary>
    public static bool IsOnHost(PortConfig port) => port is { PublishMode: PortConfig.Types.PublishMode.Host, Protocol: PortConfig.Types.Protocol.Tcp, HostIp: "" };

    /// <summary>Names the nodes that the spec's transport leaves out; null if there are none.</summary>
    public static string? WarningOf(StoreView view, ServiceSpec spec)
    {
        var isOverlay = spec.Endpoint?.RouteTransport == RouteTransport.Overlay;
        var nodes = spec.Endpoint is null || UnpublishedRoute(view, spec) is null ? [] : CandidatesOf(view, spec)
            .FindAll(n => isOverlay ? !n.UsesSwarmdOverlay() : !n.Description.RunsProcesses());
        var names = string.Join(", ", nodes.Select(n => n.DisplayName()).Order(StringComparer.Ordinal).Take(MaxNames)) + (nodes.Count > MaxNames ? " and more nodes" : "");
        return nodes.Count == 0 ? null
            : isOverlay ? $"with its routes, {spec.Annotations.Name} cannot run on {names}: "
                + "that needs the overlay networking of swarmd, or the routed ports published with mode=host"
            : $"the routes of {spec.Annotations.Name} reach process tasks only, not containers on {names}; add the constraint node.executor==process or node.executor==docker";
    }

    private static void Validate(ServiceSpec spec)
    {
        if (SpecFacts.IsJob(spec) || spec.Routes.Count > MaxRoutes)
        {
            throw UseCaseException.Invalid(SpecFacts.IsJob(spec) ? "routes: a job cannot have routes" : $"routes: a service can have at most {MaxRoutes}");
        }

        var names = new HashSet<string>();
        foreach (var (index, route) in spec.Routes.Index())
        {
            var error = route.Allow.Count > MaxRanges ? $"at most {MaxRanges} ranges can be allowed" : RouteSyntax.ErrorOf(route);
            if (error is not null || !names.Add(route.Name))
            {
                throw UseCaseException.Invalid($"routes[{index}]: {error ?? $"{route.Name} is listed twice"}");
            }

            if (AuthenticationRules.AliasOf(route, spec) is { } alias)
            {
                throw UseCaseException.Invalid(
                    $"routes[{index}]: with strip-prefix, the open route {alias.Name} reaches the same paths of port "
                    + $"{route.TargetPort} as {route.Name}; protect both, or remove strip-prefix");
            }

            if (RedirectLoops.StartsAt(route, spec.Routes))
            {
                throw UseCaseException.Invalid($"routes[{index}]: the redirects from {route.Name} form a loop");
            }
        }
    }

    private static RouteTransport TransportOf(StoreView view, ServiceSpec spec, ServiceSpec? stored)
    {
        if (HasDriver(view, spec, "null"))
        {
            throw UseCaseException.Invalid("routes: a service on the network none cannot have routes");
        }

        return UnpublishedRoute(view, spec) is not { } unpublished ? RouteTransport.Host
            : stored?.Endpoint?.RouteTransport == RouteTransport.Overlay ? RouteTransport.Overlay
            : RunsAsProcesses(view, spec, stored) ? RouteTransport.Host
            : view.All<Node>().Any(n => n.UsesSwarmdOverlay()) ? RouteTransport.Overlay
            : view.All<Node>().All(n => n.Description is null || n.Description.RunsProcesses()) ? RouteTransport.Host
            : throw UseCaseException.Precondition(
                $"routes: no node provides swarmd's overlay networking; run swarmd as root on a Docker host, or publish port {unpublished.TargetPort} with mode=host");
    }

    // A service keeps the transport of its process tasks when a Docker node joins, since they could not run with the other one.
    private static bool RunsAsProcesses(StoreView view, ServiceSpec spec, ServiceSpec? stored)
    {
        var nodes = CandidatesOf(view, spec);
        return nodes.Exists(n => n.Description.RunsProcesses()) && (nodes.TrueForAll(n => n.Description.RunsProcesses())
            || (stored?.Endpoint?.RouteTransport == RouteTransport.Host && UnpublishedRoute(view, stored) is not null));
    }

    private static List<Node> CandidatesOf(StoreView view, ServiceSpec spec)
    {
        var constraints = ConstraintSet.Of(spec.Task);
        return [.. view.All<Node>().Where(n => n.Description is not null && constraints.Matches(n))];
    }

    // A route whose port a container does not have at its node's address.
    private static ServiceRoute? UnpublishedRoute(StoreView view, ServiceSpec spec) =>
        HasDriver(view, spec, NetworkFacts.Host) ? null : spec.ForwardedRoutes()
            .FirstOrDefault(r => !spec.Endpoint.Ports.Any(p => IsOnHost(p) && p.TargetPort == r.TargetPort));

    private static bool HasDriver(StoreView view, ServiceSpec spec, string driver) => spec.Networks().Any(n => view.Find<Network>(n.Target)?.DriverName() == driver);
}

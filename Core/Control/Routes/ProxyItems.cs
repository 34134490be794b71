using System.Net;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Routes;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>What proxy nodes receive for each stored object. Pure.</summary>
public static class ProxyItems
{
    // Every proxy node gets the same item.
    private static readonly ConditionalWeakTable<IStoreObject, ProxyItem> Shared = [];
    private static readonly ConditionalWeakTable<Service, IReadOnlyList<ServiceRoute>> Routes = [];
    private static readonly ConditionalWeakTable<IngressSpec, ConstraintSet> Constraints = [];

    /// <summary>Whether the node runs the proxy.</summary>
    public static bool IsProxyNode(IngressConfig? config, Node? node) =>
        config?.Spec is { Enabled: true } spec && node.RunsSwarmd()
        && Constraints.GetValue(spec, s => ConstraintSet.Of(new TaskSpec { Placement = new Placement { Constraints = { s.Constraints } } })).Matches(node!);

    /// <summary>The routes that are served for the service. Protection waits for no canary or dependency.</summary>
    public static IReadOnlyList<ServiceRoute> RoutesOf(Service? service) =>
        service is { Spec.Routes.Count: > 0 } or { PreviousSpec.Routes.Count: > 0 } && !service.PendingDelete
            ? Routes.GetValue(service, ServedRoutes.Of)
            : [];

    /// <summary>Keeps the console's host from wildcard routes, and sends its visitors on. Null if it is off.</summary>
    public static ProxyItem? OfConsole(IngressConfig? config)
    {
        if (config?.Spec.Console is not { } console)
        {
            return null;
        }

        var redirect = new ServiceRoute { Host = console.Host, Redirect = console.Url };
        var service = new ProxyService { Routes = { redirect } };
        return new ProxyItem { Id = ConsoleSpec.ItemId, Service = service };
    }

    /// <summary>The ports at which proxies reach the service's tasks, including those of earlier versions that still run.</summary>
    public static IEnumerable<uint> TargetPortsOf(StoreView view, Service service)
    {
        var ports = TargetPortsIn([service.Spec, service.PreviousSpec]).Distinct().ToList();
        if (TargetPortsIn(SpecFacts.EarlierSpecs(view, service)).All(ports.Contains))
        {
            return ports;
        }

        var running = view.Tasks.OfService(service.Id)
            .Where(task => !task.HasEnded())
            .DistinctBy(task => task.SpecVersion?.Index)
            .Select(task => SpecOf(view, service, task));
        return ports.Union(TargetPortsIn(running).Order());
    }

    /// <summary>Null for an object that does not concern proxies.</summary>
    public static ProxyItem? Of(StoreView view, IStoreObject? item)
    {
        return item switch
        {
            IngressConfig config => new ProxyItem { Id = config.Id, Settings = SettingsOf(config) },
            Service service when RoutesOf(service).Count > 0 => SharedItemOf(view, service),
            SwarmTask task when BackendOf(view, task) is { } backend => new ProxyItem { Id = task.Id, Backend = backend },
            HostCertificate { IsForConsole: true } => null,
            HostCertificate { Chain.Length: > 0 } issued => Shared.GetValue(issued, _ => Certificate(issued.Id, [issued.Id], $"{issued.Chain}\n{issued.Key}", 0)),
            Secret secret when view.IngressConfig?.SecretCertificates.FirstOrDefault(c => c.SecretId == secret.Id) is { } own =>
                Certificate(
                    secret.Id,
                    own.KeptFor.Count > 0 ? own.KeptFor : own.Names,
                    ServerCertificate.Normalize(secret.Spec.Data.Span),
                    own.NotAfter.Seconds),
            _ => null,
        };
    }

    /// <summary>Null unless the task runs for a service with routes.</summary>
    /// <remarks>On a DOWN node it is closed, and only a proxy node whose probes reach it opens it (NET-21).</remarks>
    internal static ProxyBackend? BackendOf(StoreView view, SwarmTask task)
    {
        if (!task.IsServing()
            || task is not { Endpoint.Spec.RouteTransport: not RouteTransport.None and var transport }
            || view.Find<Service>(task.ServiceId) is not { } service || RoutesOf(service).Count == 0
            || view.Find<Node>(task.NodeId) is not { Status: not null } node)
        {
            return null;
        }

        var isOverlay = transport == RouteTransport.Overlay;
        var isDown = TaskFacts.IsDown(node);
        if (isDown && (!isOverlay || task.DesiredState > TaskState.Running))
        {
            return null;
        }

        var isMapped = !isOverlay && !node.Description.RunsProcesses() && !task.Networks.Any(n => n.Network.DriverName() == NetworkFacts.Host);
        var address = isOverlay ? task.Networks.FirstOrDefault(n => n.Network.IsIngress())?.Addresses.FirstOrDefault()?.Split('/')[0] : view.Find<Manager>(node.Id)?.Addr ?? TrafficRules.HostAddressOf(node);
        if (!IPEndPoint.TryParse(address ?? "", out var endpoint))
        {
            return null;
        }

        var backend = new ProxyBackend
        {
            ServiceId = service.Id,
            Address = endpoint.Address.ToString(),
            IsOverlay = isOverlay,
            IsOpen = task.DesiredState <= TaskState.Running && !task.Lost && !isDown && !task.DrainsForCommand(),
            CanaryId = task.CanaryId(),
            SpecVersion = task.SpecVersion?.Index ?? 0,
        };
        if (BackendRoles.IsOutdated(service, task, node))
        {
            backend.IsOutdated = true;
            backend.Role = BackendRoles.OfOutdated(service, task);
        }

        if (task.AwaitsTest)
        {
            backend.Role = ProxyBackend.Types.Role.Untested;
        }
        else if (task.IsStandby)
        {
            backend.GracePeriod = (service.StopTimeout ?? task.Spec.Container?.StopGracePeriod)
                ?? Duration.FromTimeSpan(TaskFacts.DefaultStopGrace);
        }

        return TryAddRoutes(backend, view, service, task, isMapped) ? backend : null;
    }

    /// <summary>The port of the task itself to which the route leads.</summary>
    internal static uint TargetPortOf(StoreView view, Service service, SwarmTask task, ServiceRoute route) =>
        OwnRouteOf(service, task, SpecOf(view, service, task), route)?.TargetPort ?? 0;

    private static ProxyItem SharedItemOf(StoreView view, Service service)
    {
        var item = Shared.GetValue(service, _ => ItemOf(view, service));

        // A secret that was missing can come back without a change of the service.
        var isWhole = item.Service.Routes
            .All(route => route.BasicAuth.Length == 0 || item.Service.Passwords.ContainsKey(route.BasicAuth));
        return isWhole ? item : ItemOf(view, service);
    }

    private static ProxyItem ItemOf(StoreView view, Service service)
    {
        var routes = RoutesOf(service);
        var item = new ProxyService { Routes = { routes } };
        item.Name = service.Spec.Annotations.Name;
        item.Owner = service.Owner;
        item.Stack = ProblemObjects.StackOf(service);
        item.HealthRequests.AddRange(HealthRequests.Of(service.Spec));
        item.CanaryPercent = service.CanaryPercent();
        if (service.EarlierRoutes.Count > 0)
        {
            var claimed = service.Spec.Routes.Concat(service.ActiveSpec().Routes).Select(route => route.Name);
            item.RetainedRoutes.AddRange(routes.Select(route => route.Name).Except(claimed));
        }

        item.AuthPaths.Add(service.AuthPaths);
        item.ResponseHeaders.Add(ResponseHeaders.Of(service.ActiveSpec()));
        foreach (var name in routes.Select(route => route.BasicAuth).Where(name => name.Length > 0).Distinct())
        {
            if (PasswordFile.Find(view, name, out _) is { } passwords)
            {
                item.Passwords.Add(name, passwords);
            }
        }

        return new ProxyItem { Id = service.Id, Service = item };
    }

    private static IEnumerable<uint> TargetPortsIn(IEnumerable<ServiceSpec?> specs) =>
        specs.SelectMany(spec => spec.ForwardedRoutes()).Select(route => route.TargetPort);

    // An update that was begun before 0.5.0 has no earlier routes, and only its ports follow the tasks.
    private static ServiceRoute? OwnRouteOf(Service service, SwarmTask task, ServiceSpec spec, ServiceRoute route)
    {
        if (service.EarlierRoutes.Count > 0)
        {
            return ServedRoutes.OwnRouteOf(service, task, route);
        }

        var port = (spec.ForwardedRoutes().FirstOrDefault(r => r.Name == route.Name) ?? route).TargetPort;
        return port == route.TargetPort ? route : new ServiceRoute(route) { TargetPort = port };
    }

    // An update may change the image and its port together: each task keeps the port of its own version.
    private static ServiceSpec SpecOf(StoreView view, Service service, SwarmTask task) =>
        (task.SpecVersion is not null && task.SpecVersion.Equals(service.SpecVersion)) || NormalSpec.Equal(task.Spec, service.Spec.Task) ? service.Spec
        : SpecFacts.EarlierSpecs(view, service).LastOrDefault(spec => NormalSpec.Equal(task.Spec, spec.Task))
            ?? service.PreviousSpec ?? service.Spec;

    // False if a container has not published one of the ports: at its node's address, that is another program's.
    private static bool TryAddRoutes(
        ProxyBackend backend, StoreView view, Service service, SwarmTask task, bool isMapped)
    {
        var spec = SpecOf(view, service, task);
        var routes = RoutesOf(service).Where(route => route.IsForwarded).ToList();
        var ports = new Dictionary<uint, uint>();
        foreach (var route in routes)
        {
            if (OwnRouteOf(service, task, spec, route) is not { } own)
            {
                backend.Routes[route.Name] = new BackendRoute();
                continue;
            }

            var port = isMapped ? HostPortOf(task, own.TargetPort) : own.TargetPort;
            if (port is 0 or > ushort.MaxValue)
            {
                return false;
            }

            ports.TryAdd(route.TargetPort, port);
            if (port != ports[route.TargetPort] || StrippedPrefixOf(own) != StrippedPrefixOf(route))
            {
                backend.Routes[route.Name] = new BackendRoute { Port = port, StrippedPrefix = StrippedPrefixOf(own) };
            }
        }

        backend.Ports.Add(ports.Where(port => port.Key != port.Value).ToDictionary());
        return !ports.ContainsValue(0);
    }

    private static string StrippedPrefixOf(ServiceRoute route) => route.StripPrefix ? route.Path : "";

    private static uint HostPortOf(SwarmTask task, uint target) => task.Status.PortStatus?.Ports
        .FirstOrDefault(port => RouteSettings.IsOnHost(port) && port.TargetPort == target)?.PublishedPort ?? 0;

    private static ProxySettings SettingsOf(IngressConfig config) => new()
    {
        HttpPort = config.Spec.HttpPort,
        HttpsPort = config.Spec.HttpsPort,
        ListenAddress = config.Spec.ListenAddress,
        TrustedProxies = { config.Spec.TrustedProxies },
        AcmeThumbprint = config.AcmeThumbprint,
        DisableAccessLog = config.Spec.DisableAccessLog,
        ProxyProtocolFrom = { config.Spec.ProxyProtocolFrom },
        DefaultSni = config.Spec.DefaultSni,
        Maintenance = { config.Maintenance },
    };

    private static ProxyItem Certificate(string id, IEnumerable<string> names, string pem, long priority) =>
        new() { Id = id, Certificate = new ProxyCertificate { Names = { names }, Pem = ByteString.CopyFromUtf8(pem), Priority = priority } };
}

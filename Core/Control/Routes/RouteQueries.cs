using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RouteCertificate.Types.Source;

namespace SwarmOrleans.Control.Routes;

/// <summary>Routes with their backends and certificates, without keys. Pure.</summary>
public static class RouteQueries
{
    private const int MaxProblems = 5;

    /// <summary>All routes, by host and path.</summary>
    public static ListRoutesResponse List(StoreView view)
    {
        var routes = view.Services.HoldingKey(StoreKeys.UseOfRoutes).SelectMany(s => StatusesOf(view, s));
        return new ListRoutesResponse { IngressEnabled = view.IngressConfig?.Spec.Enabled == true, Routes = { routes.OrderBy(r => r.Route.Name, StringComparer.Ordinal) } };
    }

    /// <summary>The routes of all services.</summary>
    public static IEnumerable<ServiceRoute> All(StoreView view)
    {
        return view.Services.HoldingKey(StoreKeys.UseOfRoutes).SelectMany(ProxyItems.RoutesOf);
    }

    /// <summary>The hosts that need a certificate; none while the proxy is disabled.</summary>
    public static IEnumerable<string> TlsHosts(StoreView view) => view?.IngressConfig?.Spec is { Enabled: true } spec
        ? All(view).Where(r => !r.PlainHttp).Select(r => r.Host).Append(spec.Console?.Host).OfType<string>().Distinct()
        : [];

    /// <summary>Where the host's certificate comes from, and its state.</summary>
    public static RouteCertificate CertificateOf(StoreView view, string host)
    {
        var certificate = ConfiguredCertificateOf(view, host);
        var keptUntil = ReplacedCertificates.In(view.IngressConfig).Where(c => c.Covers(host)).Max(c => c.NotAfter);
        var isOutlasted = certificate.Source == Source.Secret && certificate.NotAfter.CompareTo(keptUntil) >= 0;
        if (keptUntil is null || isOutlasted || host == view.IngressConfig!.Spec.Console?.Host)
        {
            return certificate;
        }

        // The failed order of its successor stays visible.
        var error = certificate.Source == Source.Acme ? certificate.LastError : "";
        return new RouteCertificate(certificate) { Source = Source.Secret, NotAfter = keptUntil, LastError = error };
    }

    /// <summary>The same without replaced certificates: the one that the settings ask for.</summary>
    public static RouteCertificate ConfiguredCertificateOf(StoreView view, string host)
    {
        var config = view.IngressConfig;

        // Proxy nodes have the keys of all secrets.
        var isConsole = host == config?.Spec.Console?.Host;
        var listed = ReplacedCertificates.ListedIn(config).Where(c => c.Covers(host));
        if (!isConsole && listed.Max(c => c.NotAfter) is { } notAfter)
        {
            return new RouteCertificate { Source = Source.Secret, NotAfter = notAfter };
        }

        if (RouteSyntax.IsWildcard(host) && !RouteSyntax.IsLocal(host))
        {
            // http-01 cannot prove a wildcard.
            return new RouteCertificate
            {
                LastError = $"a wildcard needs a certificate for {host}: run swarmctl ingress enable --certificate-add",
            };
        }

        var row = view.Find<HostCertificate>(host) is { } found && found.IsForConsole == isConsole ? found : null;
        var source = RouteSyntax.IsLocal(host) ? Source.LocalCa : config?.Spec.Acme is null ? Source.None : Source.Acme;
        return source == Source.None
            ? new RouteCertificate { NotAfter = row?.NotAfter, LastError = "no certificate source: run swarmctl ingress enable with --acme-email or --certificate-add" }
            : new RouteCertificate { Source = source, NotAfter = row?.NotAfter, LastError = row?.LastError ?? "", RetryAt = row?.RetryAt };
    }

    /// <summary>Why the routes of a service that was just written will not work.</summary>
    public static IEnumerable<string> WarningsOf(StoreView view, ServiceSpec? spec)
    {
        var label = SettingRows.Route.Labels[0].Key;
        return spec?.Task?.Container?.Labels.ContainsKey(label) == true ? [$"{spec.Annotations.Name}: {label} has no effect as a container label; put it under deploy.labels"]
            : spec is not { Routes.Count: > 0 } ? []
            : view.IngressConfig?.Spec.Enabled != true ? [$"the routes of {spec.Annotations.Name} are not served until you run swarmctl ingress enable"]
            : spec.Routes.Where(r => !r.PlainHttp).Select(r => CertificateOf(view, r.Host) is { Source: Source.None } none ? $"route {r.Name}: {none.LastError}" : null)
                .Append(RouteSettings.WarningOf(view, spec)).OfType<string>();
    }

    // A task that is not ready serves none of its routes, whichever port it waits for.
    private static IEnumerable<string> ProblemsOf(StoreView view, Service service, ServiceRoute route) => view.Tasks
        .OfService(service.Id)
        .Where(task => task.Status?.ClosedPorts is not null && task.IsWanted() && !task.HasEnded())
        .Where(task => !task.IsServing()
            || task.Status.ClosedPorts.Ports.Contains(ProxyItems.TargetPortOf(view, service, task, route)))
        .Select(task => task.Status.ClosedPorts.Describe())
        .Distinct()
        .Order(StringComparer.Ordinal)
        .Take(MaxProblems);

    private static int PortOf(ProxyBackend backend, ServiceRoute route) =>
        (int?)backend.Routes.GetValueOrDefault(route.Name)?.Port ?? backend.PortFor(route.TargetPort);

    private static IEnumerable<RouteStatus> StatusesOf(StoreView view, Service service)
    {
        var backends = view.Tasks.OfService(service.Id).OrderBy(t => t.Slot)
            .Select(t => (Task: t, Backend: ProxyItems.BackendOf(view, t)!))
            .Where(b => b.Backend is { IsOpen: true } && b.Task is { IsStandby: false, AwaitsTest: false })
            .ToList();
        var stack = ProblemObjects.StackOf(service);
        return ProxyItems.RoutesOf(service).Select(route => new RouteStatus
        {
            Route = route,
            ServiceId = service.Id,
            ServiceName = service.Spec.Annotations.Name,
            IsInMaintenance = view.IngressConfig?.Maintenance.Any(each => each.Stack == stack) == true,
            Certificate = route.PlainHttp ? null : CertificateOf(view, route.Host),
            Problems =
            {
                route.IsForwarded ? ProblemsOf(view, service, route) : [],
                AuthenticationRules.ProblemOf(view, service, route) is { } fault ? [fault] : Array.Empty<string>(),
            },
            Backends =
            {
                backends.Where(b => route.IsForwarded && PortOf(b.Backend, route) > 0).Select(b => new RouteBackend
                {
                    TaskId = b.Task.Id,
                    NodeId = b.Task.NodeId,
                    Address = new IPEndPoint(IPAddress.Parse(b.Backend.Address), PortOf(b.Backend, route)).ToString(),
                    IsCanary = b.Task.IsCanary(),
                }),
            },
        });
    }
}

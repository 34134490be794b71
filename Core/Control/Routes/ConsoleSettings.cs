using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>The rules for the console's host name. Pure.</summary>
public static class ConsoleSettings
{
    /// <summary>Null if managers are to serve none.</summary>
    public static ConsoleSpec? SpecOf(StoreView view) =>
        view?.IngressConfig?.Spec is { Enabled: true } spec ? spec.Console : null;

    /// <summary>Null until the console has a certificate whose key no proxy has had.</summary>
    public static HostCertificate? CertificateOf(StoreView view)
    {
        var row = SpecOf(view) is { } console ? view.Find<HostCertificate>(console.Host) : null;
        return row is { IsForConsole: true, Chain.Length: > 0 } ? row : null;
    }

    internal static ConsoleStatus? StatusOf(StoreView view)
    {
        if (SpecOf(view) is not { } console)
        {
            return null;
        }

        var status = new ConsoleStatus { Certificate = RouteQueries.CertificateOf(view, console.Host) };
        foreach (var manager in view.All<Manager>())
        {
            var isCurrent = manager.ConsoleUrl == console.Url;
            var serves = isCurrent && manager.ConsoleError.Length == 0;
            if (!serves && view.Find<Node>(manager.Id) is { } node && !TaskFacts.IsDown(node))
            {
                status.UnreadyManagers[node.DisplayName()] = isCurrent ? manager.ConsoleError : "";
            }
        }

        return status;
    }

    internal static string? ErrorOf(IngressSpec spec) => spec.Console switch
    {
        null => null,
        { Host: var host } when !RouteSyntax.IsHost(host) =>
            "console.host: must be a DNS name in lower case such as console.example.com, without scheme or wildcard",
        { Port: 0 or > ushort.MaxValue } => "console.port: must be from 1 to 65535",
        { Port: var port } when port == spec.HttpPort || port == spec.HttpsPort =>
            "console.port: must differ from the proxy's ports, since the managers serve it themselves",
        { Host: var host } when host == spec.DefaultSni => "default_sni: no proxy has the console's certificate",
        { Host: var host } when spec.Acme is null && !RouteSyntax.IsLocal(host) =>
            $"console.host: {host} needs an ACME CA; pass --acme-email, or choose a name that ends in .internal",
        _ => null,
    };

    /// <summary>Why no service can have these routes; null if one can.</summary>
    internal static string? ConflictOf(IngressSpec? settings, ServiceSpec spec) =>
        spec.Routes.FirstOrDefault(route => route.Host == settings?.Console?.Host) is { } taken
            ? $"route {taken.Name}: the host {taken.Host} is in use by the web console"
            : null;

    /// <exception cref="UseCaseException">A service has a route on the console's host.</exception>
    internal static void RequireFreeHost(StoreView view, IngressSpec spec)
    {
        var holder = view.Services.HoldingKey(StoreKeys.UseOfRoutes)
            .FirstOrDefault(s => (ConflictOf(spec, s.Spec) ?? ConflictOf(spec, s.ActiveSpec())) is not null);
        if (holder is not null)
        {
            var message = $"console.host: {spec.Console.Host} has a route of service {holder.Spec.Annotations.Name}";
            throw UseCaseException.Precondition(message).Because(ErrorReason.InUse);
        }
    }
}

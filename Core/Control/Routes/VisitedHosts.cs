using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>The host names that visitors look up in DNS. Pure.</summary>
public static class VisitedHosts
{
    /// <summary>Those of the routes and of the console; none while the proxy is disabled.</summary>
    public static HashSet<string> In(StoreView view)
    {
        if (view.IngressConfig?.Spec is not { Enabled: true } spec)
        {
            return [];
        }

        // Such a route is only for the proxies' forward-auth.
        var visited = RouteQueries.All(view).Where(route => route is not { PlainHttp: true, Allow: ["127.0.0.1"] });
        return [.. visited.Select(route => route.Host).Append(spec.Console?.Host).OfType<string>().Where(IsInDns)];
    }

    /// <summary>The name to look up. Resolvers refuse a wildcard, so a name below it stands in.</summary>
    public static string NameOf(string host) => RouteSyntax.IsWildcard(host) ? $"swarm-dns-check{host[1..]}" : host;

    // Clients resolve .localhost themselves.
    private static bool IsInDns(string host) =>
        host != "localhost" && !host.EndsWith(".localhost", StringComparison.Ordinal);
}

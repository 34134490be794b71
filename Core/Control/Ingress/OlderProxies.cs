using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Proxy nodes without <see cref="NodeCapabilities.RouteOptions"/>. Pure.</summary>
public static class OlderProxies
{
    private const int MaxNames = 5;

    /// <summary>The item without the redirects that the node would take for ordinary routes.</summary>
    public static ProxyItem? ItemFor(Node node, ProxyItem? item)
    {
        var hasRedirect = item?.Service?.Routes.Any(route => !route.IsForwarded) == true;
        if (!hasRedirect || NodeCapabilities.RouteOptions.IsSupportedBy(node))
        {
            return item;
        }

        var known = item!.Clone();
        known.Service.Routes.Clear();
        known.Service.Routes.AddRange(item.Service.Routes.Where(route => route.IsForwarded));
        return known;
    }

    /// <summary>Names the proxies that cannot serve the route as it is written; null if there are none.</summary>
    internal static string? ProblemOf(StoreView view, ServiceRoute route)
    {
        if (!RouteSyntax.NeedsRouteOptions(route))
        {
            return null;
        }

        var names = view.All<Node>()
            .Where(node => !NodeCapabilities.RouteOptions.IsSupportedBy(node))
            .Where(node => ProxyItems.IsProxyNode(view.IngressConfig, node))
            .Select(node => node.Description.Hostname)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (names.Count == 0)
        {
            return null;
        }

        var effect = route.IsForwarded && !RouteSyntax.IsWildcard(route.Host) ? "not compressed" : "not served";
        var more = names.Count > MaxNames ? " and more nodes" : "";
        return $"{effect} on {string.Join(", ", names.Take(MaxNames))}{more}: upgrade swarmd there";
    }
}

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

    /// <summary>The first few of their names, empty if there are none. The nodes are scanned at most once.</summary>
    internal static Lazy<string> NamesIn(StoreView view) => new(() =>
    {
        var names = view.All<Node>()
            .Where(node => !NodeCapabilities.RouteOptions.IsSupportedBy(node))
            .Where(node => ProxyItems.IsProxyNode(view.IngressConfig, node))
            .Select(node => node.Description.Hostname)
            .Order(StringComparer.Ordinal)
            .ToList();
        return string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? " and more nodes" : "");
    });

    /// <summary>Says where the route is not served as it is written; null if it is everywhere.</summary>
    internal static string? ProblemOf(ServiceRoute route, Lazy<string> names)
    {
        if (!RouteSyntax.NeedsRouteOptions(route) || names.Value.Length == 0)
        {
            return null;
        }

        var effect = route.IsForwarded && !RouteSyntax.IsWildcard(route.Host) ? "not compressed" : "not served";
        return $"{effect} on {names.Value}: upgrade swarmd there";
    }
}

using System.Net;

namespace SwarmOrleans.Contracts;

/// <summary>How authentication and allow-lists carry over between the specs of a service. Pure.</summary>
public static class RouteProtection
{
    /// <summary>The service label that sets routes.</summary>
    public const string RouteLabel = SettingLabels.Prefix + "route";

    /// <summary>The route among these that a request for the host and path takes; null if there is none.</summary>
    public static ServiceRoute? Match(IEnumerable<ServiceRoute> routes, string host, string path)
    {
        var wildcard = RouteSyntax.WildcardOf(host);
        var candidates = routes.Where(route => route.Host == host || route.Host == wildcard).ToList();
        var routed = candidates.Exists(route => route.Host == host) ? host : wildcard;
        return candidates.Where(route => route.Host == routed && route.Covers(path)).MaxBy(route => route.Path.Length);
    }

    /// <summary>The earlier routes, protected wherever the later ones are.</summary>
    public static IReadOnlyList<ServiceRoute> Merge(
        IReadOnlyList<ServiceRoute> earlier, IReadOnlyList<ServiceRoute> later)
    {
        if (ReferenceEquals(earlier, later) || !later.Any(route => route.IsProtected))
        {
            return earlier;
        }

        var merged = new List<ServiceRoute>();
        var sources = earlier.Concat(later.Where(route => route.IsProtected)).ToList();
        foreach (var (host, path) in PlacesOf(sources))
        {
            if (Match(earlier, host, path) is not { } enclosing)
            {
                continue;
            }

            var model = Match(later, host, path);
            var route = new ServiceRoute(enclosing) { Host = host, Path = path };
            if (path == enclosing.Path)
            {
                merged.Add(Protect(route, model));
            }
            else if (enclosing.IsForwarded && model is { IsProtected: true } && model.Path == path)
            {
                route.StripPrefix = model.StripPrefix;
                merged.Add(Protect(route, model));
            }
        }

        return merged;
    }

    /// <summary>The spec that an automatic rollback stores. The arguments are not modified.</summary>
    public static ServiceSpec KeepIn(ServiceSpec earlier, ServiceSpec failed)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        ArgumentNullException.ThrowIfNull(failed);
        var routes = Merge(earlier.Routes, failed.Routes);
        if (routes.SequenceEqual(earlier.Routes))
        {
            return earlier;
        }

        // The earlier label would open the routes again at the next update through the Docker API.
        var spec = earlier.Clone();
        spec.Annotations.Labels.Remove(RouteLabel);
        if (routes.ToHashSet().SetEquals(failed.Routes)
            && failed.Annotations.Labels.TryGetValue(RouteLabel, out var label))
        {
            spec.Annotations.Labels[RouteLabel] = label;
            routes = failed.Routes;
        }

        spec.Routes.Clear();
        spec.Routes.AddRange(routes.Select(route => route.Clone()));
        return spec;
    }

    /// <summary>Whether the later routes are the earlier ones, apart from their protection.</summary>
    public static bool IsOnlyChange(IReadOnlyList<ServiceRoute> earlier, IReadOnlyList<ServiceRoute> later) =>
        Merge(earlier, later).Select(Unprotected).ToHashSet().SetEquals(later.Select(Unprotected));

    /// <summary>The names of the secrets that the spec's routes take passwords from.</summary>
    public static IEnumerable<string> SecretsOf(ServiceSpec? spec) =>
        (spec?.Routes ?? []).Select(route => route.BasicAuth).Where(name => name.Length > 0).Distinct();

    // A host with a route of its own uses none of its wildcard's, so it may need copies of them.
    private static IEnumerable<(string Host, string Path)> PlacesOf(List<ServiceRoute> routes)
    {
        var paths = routes.ToLookup(route => route.Host, route => route.Path);
        var inherited = paths.SelectMany(host => paths[RouteSyntax.WildcardOf(host.Key)], (h, path) => (h.Key, path));
        return routes.Select(route => (route.Host, route.Path)).Union(inherited);
    }

    private static ServiceRoute Unprotected(ServiceRoute route)
    {
        var open = new ServiceRoute(route) { BasicAuth = "", ForwardAuth = "" };
        open.Allow.Clear();
        open.AuthHeaders.Clear();
        return open;
    }

    // The clients that both lists allow. A list that replaces all of the earlier one applies, as new credentials do.
    private static IEnumerable<string> Narrow(IEnumerable<string> earlier, IEnumerable<string> later)
    {
        var kept = later.Where(range => IsWithin(range, earlier)).ToList();
        var widened = earlier.Where(range => IsWithin(range, later) && !IsWithin(range, kept));
        var both = kept.Concat(widened).ToList();
        return both.Count > 0 ? both : later;
    }

    private static bool IsWithin(string range, IEnumerable<string> ranges) =>
        RouteSyntax.ParseRange(range) is { } inner
        && ranges.Select(RouteSyntax.ParseRange).OfType<IPNetwork>()
            .Any(outer => outer.PrefixLength <= inner.PrefixLength && outer.Contains(inner.BaseAddress));

    private static ServiceRoute Protect(ServiceRoute route, ServiceRoute? model)
    {
        var next = route.Clone();
        if (model is { Allow.Count: > 0 })
        {
            next.Allow.Clear();
            next.Allow.AddRange(Narrow(route.Allow, model.Allow));
        }

        if (model is { IsAuthenticated: true } && route.IsForwarded)
        {
            // The earlier tasks may trust a header that the later ones do not need.
            var isSameKind = (route.BasicAuth.Length > 0) == (model.BasicAuth.Length > 0);
            var trusted = route.AuthHeaders.Where(_ => isSameKind);
            next.BasicAuth = model.BasicAuth;
            next.ForwardAuth = model.ForwardAuth;
            next.AuthHeaders.Clear();
            next.AuthHeaders.AddRange(model.AuthHeaders.Union(trusted, StringComparer.OrdinalIgnoreCase));
        }

        return next;
    }
}

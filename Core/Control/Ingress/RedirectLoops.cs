using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Finds redirects that lead back to themselves. Pure.</summary>
internal static class RedirectLoops
{
    /// <summary>Whether a request for the route's own path comes back to it through these routes.</summary>
    public static bool StartsAt(ServiceRoute start, IReadOnlyCollection<ServiceRoute> routes)
    {
        var route = start;
        for (var hops = 0; hops < routes.Count && route is { IsForwarded: false, StripPrefix: false }; hops++)
        {
            var host = route.Redirect;
            route = routes.Where(r => r.Host == host && Covers(r.Path, start.Path)).MaxBy(r => r.Path.Length);
            if (ReferenceEquals(route, start))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Covers(string prefix, string path) =>
        $"{path}/".StartsWith($"{prefix}/", StringComparison.Ordinal);
}

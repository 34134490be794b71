namespace SwarmOrleans.Proxy;

/// <summary>
/// A task gets the raw path, so <c>//admin</c> must not pass the route <c>/</c> and bypass the allow-list of
/// <c>/admin</c>. Pure.
/// </summary>
internal static class PathAmbiguity
{
    /// <summary>Whether some server may read the target as a path that is not the route's.</summary>
    /// <param name="target">The raw target.</param>
    /// <param name="route">The route that it matches.</param>
    /// <param name="routes">The host's routes, longest path first.</param>
    public static bool Exists(string target, Route route, Route[] routes)
    {
        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? target.AsSpan() : target.AsSpan(0, query);
        if (routes[0].Spec.Path.Length == 0 || IsPlain(path))
        {
            return false;
        }

        // As the most lenient server reads it: decoded, without empty segments and parameters.
        var segments = Uri.UnescapeDataString(path).Split('/', '\\').Select(s => s.Split(';')[0]).ToList();
        segments.RemoveAll(segment => segment.Length == 0);
        var names = segments.ConvertAll(segment => segment.Split('#', '?')[0]);
        if (!names.Exists(name => name is "." or ".."))
        {
            return RouteTable.Match(routes, $"/{string.Join('/', segments)}") != route;
        }

        // Servers resolve dot segments in many ways, but none invents a segment.
        var mayLeave = route.Spec.Path.Length > 0 && names.Contains("..");
        return mayLeave || Array.Exists(routes, other => other.Spec.Path.Length > route.Spec.Path.Length
            && names.Contains(other.Spec.Path.Split('/')[^1], StringComparer.OrdinalIgnoreCase));
    }

    private static bool IsPlain(ReadOnlySpan<char> path) => !path.ContainsAny('%', '\\', ';')
        && !path.Contains("//", StringComparison.Ordinal)
        && !path.Contains("/.", StringComparison.Ordinal);
}

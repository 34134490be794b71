using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Releases;

/// <summary>A URL that the swarm tests, and the route that serves it.</summary>
internal sealed record RoutedPage(ServiceRoute Route, string Host, string Target)
{
    public string UrlOn(IngressSpec? proxy) =>
        RouteUrls.Of(new ServiceRoute(Route) { Host = Host, Path = Target }, proxy);
}

/// <summary>Chooses the page to test for each route of a service (REL-18). Pure.</summary>
internal static class TestedPages
{
    private const int MaxPages = 16;
    private const int MaxLabelLength = 2048;
    private const string WildcardName = "swarmorleans-test";

    /// <summary>The root of each route, unless the label names a page that the route serves.</summary>
    public static List<RoutedPage> Of(ServiceSpec spec)
    {
        var words = WordsOf(spec);
        return [.. spec.ForwardedRoutes().Take(MaxPages).Select(route => PageOf(spec, route, words))];
    }

    /// <summary>The route's host, or a name that its wildcard covers.</summary>
    public static string HostOf(ServiceRoute route) =>
        RouteSyntax.IsWildcard(route.Host) ? WildcardName + route.Host[1..] : route.Host;

    /// <exception cref="UseCaseException">The label is invalid.</exception>
    public static void Validate(ServiceSpec spec)
    {
        if (!spec.Annotations.Labels.TryGetValue(RequestVerdicts.PageLabel, out var text))
        {
            return;
        }

        var words = WordsOf(spec);
        if (words.Length == 0 || text.Length > MaxLabelLength || !Array.TrueForAll(words, IsWellFormed))
        {
            throw UseCaseException.Invalid($"label {RequestVerdicts.PageLabel}: must be one or more of /PATH or "
                + $"HOST/PATH, separated by spaces and in at most {MaxLabelLength} ASCII characters");
        }

        if (Array.Find(words, word => spec.ForwardedRoutes().All(r => Match(spec, r, word) is null)) is { } unrouted)
        {
            throw UseCaseException.Invalid(
                $"label {RequestVerdicts.PageLabel}: no route of the service leads to {unrouted}");
        }
    }

    private static string[] WordsOf(ServiceSpec spec) =>
        spec.Annotations.Labels.GetValueOrDefault(RequestVerdicts.PageLabel, "")
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static bool IsWellFormed(string word) =>
        word.Split('/', 2) is [var host, _]
        && (host.Length == 0 || (RouteSyntax.IsHost(host) && !RouteSyntax.IsWildcard(host)))
        && !word.AsSpan().ContainsAnyExceptInRange('!', '~');

    private static RoutedPage PageOf(ServiceSpec spec, ServiceRoute route, string[] words) =>
        words.Where(IsWellFormed).Select(word => Match(spec, route, word)).FirstOrDefault(page => page is not null)
        ?? new RoutedPage(route, HostOf(route), route.Path.Length > 0 ? route.Path : "/");

    // Null unless the word's URL is served by that route.
    private static RoutedPage? Match(ServiceSpec spec, ServiceRoute route, string word)
    {
        var slash = word.IndexOf('/', StringComparison.Ordinal);
        var page = new RoutedPage(route, slash == 0 ? HostOf(route) : word[..slash], word[slash..]);
        return route.Equals(RouteProtection.Match(spec.Routes, page.Host, page.Target.Split('?')[0])) ? page : null;
    }
}

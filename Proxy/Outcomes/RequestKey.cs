using System.Buffers;
using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;

namespace SwarmOrleans.Proxy;

/// <summary>Hashes of what a request asks for, the same on every node. No path leaves the proxy. Pure.</summary>
/// <param name="Path">Of the method, the route's host and the path. Segments that look like IDs count as equal.</param>
/// <param name="Url">Of all of it, with the query.</param>
/// <param name="Kind">Whether it is for a page.</param>
internal readonly record struct RequestKey(ulong Path, ulong Url, Kind Kind)
{
    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;
    private const int MinHexIdLength = 16;

    // So many pages do all the paths with slugs below one prefix weigh.
    private const int SiblingGroups = 3;

    private static readonly SearchValues<char> HexId = SearchValues.Create("0123456789abcdefABCDEF-");

    /// <summary>Of the method, host, first segment and depth, for <see cref="OneTimePaths"/>; 0 for a file.</summary>
    public ulong Siblings { get; init; }

    public static RequestKey Of(Exchange exchange)
    {
        var route = exchange.Route!;
        var method = exchange.Context.Request.Method;
        var key = Of(method, route.Spec.Host, exchange.Target);
        var isCheck = key.Kind == Kind.Other && route.Service.IsHealthRequest(method, exchange.ForwardedTarget);

        // Requests for the same path with another query stay a page.
        return isCheck ? key with { Kind = Kind.HealthUrl, Path = key.Url, Siblings = 0 } : key;
    }

    public static RequestKey Of(string method, string host, string target)
    {
        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = target.AsSpan(0, query < 0 ? target.Length : query);
        var hash = Add(FnvOffset, method);
        foreach (var range in path.Split('/'))
        {
            hash = Add(Add(hash, "/"), IsId(path[range]) ? "?" : path[range]);
        }

        var onHost = Add(Add(hash, " "), host);
        var kind = PathKinds.Of(method, path, isHome: target == "/");
        return new RequestKey(onHost, Add(onHost, target), kind)
        {
            Siblings = kind == Kind.Other ? SiblingsOf(Add(Add(FnvOffset, method), host), path, onHost) : 0,
        };
    }

    // Scanners ask for files, such as /wp-login.php and /.env.
    private static ulong SiblingsOf(ulong site, ReadOnlySpan<char> path, ulong page)
    {
        var segments = path.Trim('/');
        if (segments.Contains('.') && !segments.EndsWith(".html"))
        {
            return 0;
        }

        var first = segments[..Math.Max(segments.IndexOf('/'), 0)];
        var prefix = Add(site, IsId(first) ? "?" : first);
        return Add(prefix, [(char)segments.Count('/'), (char)(page % SiblingGroups)]);
    }

    private static bool IsId(ReadOnlySpan<char> segment) => segment.Length >= MinHexIdLength
        ? !segment.ContainsAnyExcept(HexId)
        : segment.Length > 0 && !segment.ContainsAnyExceptInRange('0', '9');

    private static ulong Add(ulong hash, ReadOnlySpan<char> text)
    {
        foreach (var character in text)
        {
            hash = (hash ^ character) * FnvPrime;
        }

        return hash;
    }
}

using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Contracts;

/// <summary>The rules for the hosts, paths and address ranges of routes.</summary>
public static class RouteSyntax
{
    /// <summary>The rule for a host in <see cref="ServiceRoute.Redirect"/>.</summary>
    public const string RedirectRule = "redirect must be a host name such as example.com, without scheme, port or path";

    /// <summary>The whole rule for that value.</summary>
    public const string DestinationRule = RedirectRule + "; or a path such as /new, or a URL with a path such as "
        + "https://example.com/, in at most 1024 ASCII characters";

    /// <summary>The rule that the route breaks; null if it is valid.</summary>
    public static string? ErrorOf(ServiceRoute route)
    {
        ArgumentNullException.ThrowIfNull(route);
        if (!IsHost(IsWildcard(route.Host) ? route.Host[2..] : route.Host))
        {
            return "host must be a DNS name in lower-case ASCII such as shop.example.com or *.example.com, "
                + "not an IP address";
        }

        if (!IsPath(route.Path))
        {
            return "path must be a prefix such as /api/v1: at most 256 lower-case letters, digits and -._~, "
                + "with no empty or dot segment";
        }

        return route switch
        {
            { TargetPort: > ushort.MaxValue } or { TargetPort: 0, IsForwarded: true } =>
                "target port must be from 1 to 65535",
            { StripPrefix: true, Path: "" } => "strip-prefix needs a path",
            _ when route.Allow.Any(range => ParseRange(range) is null) =>
                "allow must be an IP address or a CIDR range such as 10.0.0.0/8",
            _ when RouteOptionSyntax.AuthenticationErrorOf(route) is { } error => error,
            { IsForwarded: true } => null,
            _ when !IsHost(route.Redirect) && !RouteOptionSyntax.IsDestination(route.Redirect) => DestinationRule,
            _ when route.Redirect == route.Host => "redirect must name another host",
            { Sticky: true } or { Compress: true } => "a redirect reaches no task, so it cannot be sticky or compress",
            _ => null,
        };
    }

    /// <summary>True for a DNS name with at least two labels, and for localhost.</summary>
    public static bool IsHost(string host) => host is "localhost"
        || (host is { Length: <= 253 } && host.Split('.') is [_, .., var last] labels && !last.All(char.IsAsciiDigit)
            && Array.TrueForAll(labels, l => l is { Length: > 0 and <= 63 } && l[0] != '-' && l[^1] != '-' && l.All(c => IsAlphanumeric(c) || c == '-')));

    /// <summary>True for a host such as *.example.com.</summary>
    public static bool IsWildcard(string host) => host?.StartsWith("*.", StringComparison.Ordinal) == true;

    /// <summary>True for a name that gets its certificate from the local CA.</summary>
    public static bool IsLocal(string host) => host?.Split('.')[^1] is "localhost" or "internal";

    /// <summary>The wildcard name that covers the host.</summary>
    public static string WildcardOf(string host) => Wildcards.Of(host);

    /// <summary>Parses an address or a CIDR range; null if it is neither. Short and octal forms of IPv4, such as 10.1, are refused.</summary>
    public static IPNetwork? ParseRange(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var first = text.Split('/')[0];
        if (!first.All(c => char.IsAsciiHexDigit(c) || c is '.' or ':') || !IPAddress.TryParse(first, out var address)
            || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != first))
        {
            return null;
        }

        return IPNetwork.TryParse(first == text ? $"{text}/{address.GetAddressBytes().Length * 8}" : text, out var range) ? range : null;
    }

    internal static bool IsPath(string path) => path.Length <= 256 && path.Split('/') is ["", .. var segments]
        && Array.TrueForAll(segments, s => s is not ("" or "." or "..") && s.All(c => IsAlphanumeric(c) || c is '-' or '.' or '_' or '~'));

    private static bool IsAlphanumeric(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c);
}

namespace SwarmOrleans.Contracts;

/// <summary>The rules for authentication, redirects to a path, and the names of headers. Pure.</summary>
public static class RouteOptionSyntax
{
    /// <summary>A service label with this prefix sets the response header that follows it.</summary>
    public const string HeaderLabelPrefix = SettingLabels.Prefix + "header.";

    private const int MaxAuthHeaders = 32;
    private const int MaxNameLength = 64;
    private const int MaxTargetLength = 1024;

    private static readonly string[] Framing =
    [
        "Connection", "Content-Encoding", "Content-Length", "Expect", "Host", "HTTP2-Settings", "Keep-Alive",
        "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade",
    ];

    private static readonly string[] NoIdentity =
    [
        "Content-Type", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Port", "X-Forwarded-Prefix",
        "X-Forwarded-Proto", "X-Real-IP", "X-Request-Id",
    ];

    /// <summary>Whether the key of a service label sets a response header.</summary>
    public static bool IsHeaderLabel(string key) =>
        key?.StartsWith(HeaderLabelPrefix, StringComparison.Ordinal) == true;

    /// <summary>Why a route cannot set a header of this name; null if it can.</summary>
    public static string? HeaderErrorOf(string name)
    {
        var isName = name is { Length: > 0 and <= MaxNameLength }
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        if (!isName)
        {
            return $"a header's name must have 1 to {MaxNameLength} letters, digits, hyphens and underscores";
        }

        return IsAmong(Framing, name) ? $"{name} belongs to the connection or frames the body" : null;
    }

    internal static string? AuthenticationErrorOf(ServiceRoute route) => route switch
    {
        { BasicAuth: not "", ForwardAuth: not "" } => "use either basic-auth or forward-auth",
        { IsAuthenticated: true, IsForwarded: false } => "a redirect reaches no task, so it cannot have authentication",
        { IsAuthenticated: false, AuthHeaders.Count: > 0 } => "auth-header needs basic-auth or forward-auth",
        { AuthHeaders.Count: > MaxAuthHeaders } => $"auth-header can be given at most {MaxAuthHeaders} times",
        _ when !IsSecretName(route.BasicAuth) => "basic-auth must be the name of a secret that holds htpasswd lines",
        { ForwardAuth: not "" } when !IsAuthAddress(AuthAddress.Of(route.ForwardAuth)) =>
            "forward-auth must be the host and path of another route, such as auth.example.com/oauth2/auth, "
                + "without scheme or port",
        _ => route.AuthHeaders.Select(IdentityErrorOf).FirstOrDefault(error => error is not null),
    };

    internal static bool IsDestination(string text)
    {
        if (!IsTarget(text))
        {
            return false;
        }

        if (text.StartsWith('/'))
        {
            return !text.StartsWith("//", StringComparison.Ordinal);
        }

        // Without a path, it would be unclear whether the request's is kept.
        return text.Split('?', '#')[0].Split('/') is [_, "", _, _, ..]
            && Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", UserInfo: "" };
    }

    private static string? IdentityErrorOf(string name)
    {
        var error = IsAmong(NoIdentity, name) ? $"{name} cannot carry an identity" : HeaderErrorOf(name);
        return error is null ? null : $"auth-header: {error}";
    }

    private static bool IsAmong(string[] names, string name) =>
        names.Contains(name.Replace('_', '-'), StringComparer.OrdinalIgnoreCase);

    private static bool IsSecretName(string name) =>
        name.Length <= MaxTargetLength && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    // Only one reading of the path, so that it cannot lead past the route that it matches.
    private static bool IsAuthAddress(AuthAddress address) => RouteSyntax.IsHost(address.Host)
        && IsTarget(address.Target)
        && !address.Target.Contains('#', StringComparison.Ordinal)
        && RouteSyntax.IsPath(address.Path.TrimEnd('/').ToLowerInvariant());

    private static bool IsTarget(string text) =>
        text.Length <= MaxTargetLength && text.All(c => c is > ' ' and <= '~' and not (',' or '\\'));
}

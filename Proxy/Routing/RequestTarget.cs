namespace SwarmOrleans.Proxy;

/// <summary>The path and query of a request, exactly as the client sent them. Pure.</summary>
internal static class RequestTarget
{
    /// <summary>The target in origin form; null if it cannot be forwarded unchanged.</summary>
    public static string? Parse(string raw)
    {
        if (raw.AsSpan().ContainsAnyInRange('\0', ' ') || raw.Contains('\x7F', StringComparison.Ordinal))
        {
            return null;
        }

        if (raw.StartsWith('/'))
        {
            return raw;
        }

        return raw.Split("://", 2) is [_, var rest] ? Rooted(rest.AsSpan().IndexOfAny('/', '?') is >= 0 and var end ? rest[end..] : "") : null;
    }

    public static bool HasPrefix(string target, string prefix) =>
        target.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)
        && (target.Length == prefix.Length || target[prefix.Length] is '/' or '?' or '#');

    public static string WithoutPrefix(string target, string prefix) => Rooted(target[prefix.Length..]);

    private static string Rooted(string target) => target.StartsWith('/') ? target : $"/{target}";
}

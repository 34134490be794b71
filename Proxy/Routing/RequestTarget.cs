namespace SwarmOrleans.Proxy;

/// <summary>The path and query of a request, exactly as the client sent them. Pure.</summary>
internal static class RequestTarget
{
    /// <summary>The target in origin form; null if it cannot be forwarded unchanged.</summary>
    public static string? Parse(string raw)
    {
        if (raw.AsSpan().ContainsAnyExceptInRange('!', '~') || raw.Contains('#', StringComparison.Ordinal))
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
        target.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) && (target.Length == prefix.Length || target[prefix.Length] is '/' or '?');

    public static string WithoutPrefix(string target, string prefix) => Rooted(target[prefix.Length..]);

    /// <summary>The path as the most lenient server reads it: decoded, without empty segments and parameters. Null if it has a dot segment.</summary>
    public static string? Normalize(string target)
    {
        var path = target.AsSpan(0, target.IndexOf('?', StringComparison.Ordinal) is >= 0 and var query ? query : target.Length);
        if (!path.ContainsAny('%', '\\', ';') && !path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
        {
            return target;
        }

        var segments = Uri.UnescapeDataString(path).Split('/', '\\').Select(s => s.Split(';')[0]).Where(s => s.Length > 0).ToList();
        return segments.Exists(s => s is "." or "..") ? null : $"/{string.Join('/', segments)}";
    }

    private static string Rooted(string target) => target.StartsWith('/') ? target : $"/{target}";
}

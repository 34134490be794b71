using System.Buffers;
using System.Collections.Frozen;

namespace SwarmOrleans.Proxy;

/// <summary>The rules of RFC 9110 that requests and responses share. Pure.</summary>
internal static class HttpSyntax
{
    private static readonly SearchValues<char> TokenCharacters =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");

    private static readonly FrozenSet<string> ConnectionHeaders = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection",
        "Content-Length",
        "HTTP2-Settings",
        "Keep-Alive",
        "Proxy-Connection",
        "TE",
        "Transfer-Encoding",
        "Upgrade");

    public static bool IsToken(ReadOnlySpan<char> text) => !text.IsEmpty && !text.ContainsAnyExcept(TokenCharacters);

    /// <summary>The header concerns one connection or its framing, so the proxy writes its own.</summary>
    public static bool IsHopByHop(string name) => ConnectionHeaders.Contains(name);

    /// <summary>Whether the comma-separated list has the token, in any letter case.</summary>
    public static bool HasToken(ReadOnlySpan<char> list, string token)
    {
        foreach (var range in list.Split(','))
        {
            if (list[range].Trim().Equals(token, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }
}

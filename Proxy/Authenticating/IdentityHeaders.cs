using System.Buffers;
using System.Collections.Frozen;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>The request headers that no client may send to a service with authentication. Immutable.</summary>
internal sealed class IdentityHeaders(IEnumerable<string> names)
{
    // Some frameworks and authentication services take the request's path from these.
    private static readonly string[] Overrides =
        ["X-Original-URL", "X-Original-URI", "X-Original-Method", "X-Rewrite-URL"];

    private static readonly SearchValues<char> Plain =
        SearchValues.Create("-0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");

    private readonly FrozenSet<string> _names =
        names.Concat(Overrides).Select(Hyphenated).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Authentication reads it from the client, even if the task gets another.</summary>
    public static bool IsCredential(string name) =>
        name.Equals("Authorization", StringComparison.OrdinalIgnoreCase)
        || name.Equals("Cookie", StringComparison.OrdinalIgnoreCase);

    public bool Contains(string name) => _names.Contains(Hyphenated(name));

    // Servers with CGI's variables read an underscore as a hyphen, and some of them any punctuation.
    private static string Hyphenated(string name) => name.AsSpan().ContainsAnyExcept(Plain)
        ? string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'))
        : name;
}

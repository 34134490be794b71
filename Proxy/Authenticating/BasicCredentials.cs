using System.Text;
using System.Text.Unicode;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>The content of an Authorization header (RFC 7617). Pure.</summary>
internal readonly record struct BasicCredentials(string User, string Password)
{
    public const int MaxBytes = 1024;

    private const string Scheme = "Basic ";

    /// <summary>Null if it has another scheme, is malformed or is too long.</summary>
    public static BasicCredentials? Parse(string header)
    {
        Span<byte> decoded = stackalloc byte[MaxBytes];
        if (!header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            || !Convert.TryFromBase64Chars(header.AsSpan(Scheme.Length), decoded, out var length))
        {
            return null;
        }

        // Some clients send Latin-1.
        var text = (Utf8.IsValid(decoded[..length]) ? Encoding.UTF8 : Encoding.Latin1).GetString(decoded[..length]);
        var colon = text.IndexOf(':', StringComparison.Ordinal);

        // bcrypt repeats a password with NUL between, so "a", NUL, "a" would pass for "a".
        return colon < 0 || text.Contains('\0', StringComparison.Ordinal)
            ? null
            : new BasicCredentials(text[..colon], text[(colon + 1)..]);
    }
}

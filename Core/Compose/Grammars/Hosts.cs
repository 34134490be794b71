using System.Net;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Converts <c>host:address</c> or <c>host=address</c> to the spec's /etc/hosts format, <c>address host</c>.</summary>
internal static class Hosts
{
    // The engine puts the address of its machine in the place of this word.
    private const string Gateway = "host-gateway";

    public static string Parse(string field, string text)
    {
        var end = text.IndexOfAny([':', '=']);
        var address = end > 0 ? text[(end + 1)..].Trim('[', ']') : "";
        return address == Gateway || IPAddress.TryParse(address, out _)
            ? $"{address} {text[..end]}"
            : throw new InvalidValueException(field, text, "is not of the form host:address");
    }

    /// <summary>True when <paramref name="text"/>, a host or <c>host:address</c>, names the entry of a spec.</summary>
    public static bool Names(string text, string entry)
    {
        var space = entry.IndexOf(' ', StringComparison.Ordinal);
        var (address, host) = space < 0 ? (entry, "") : (entry[..space], entry[(space + 1)..]);
        return text == host || text == $"{host}:{address}" || text == $"{host}={address}";
    }
}

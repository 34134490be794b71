using System.Net;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Daemon.Addressing;

namespace SwarmOrleans.Daemon;

/// <summary>Addresses as flags spell them.</summary>
internal static class Addresses
{
    // What the system has room for, less the end of the text.
    private const int MaxSocketPath = 107;

    /// <summary>The whole path of a socket.</summary>
    /// <exception cref="FormatException">It is too long; the message names the flag.</exception>
    public static string Socket(string flag, string path)
    {
        var full = Path.GetFullPath(path);
        return Encoding.UTF8.GetByteCount(full) <= MaxSocketPath
            ? full
            : throw new FormatException($"{flag}: \"{full}\" is longer than the {MaxSocketPath} bytes allowed in a Unix socket path; use a shorter path");
    }

    /// <summary>Parses <c>host:port</c>; a name is resolved.</summary>
    /// <exception cref="FormatException">It is not one; the message names the flag.</exception>
    public static IPEndPoint Parse(string flag, string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon < 0 || !ushort.TryParse(text[(colon + 1)..], System.Globalization.CultureInfo.InvariantCulture, out var port) || port == 0)
        {
            throw new FormatException($"{flag}: \"{text}\" is not HOST:PORT with a port from 1 to 65535");
        }

        var host = text[..colon].Trim('[', ']');
        if (host.Length == 0)
        {
            return new IPEndPoint(IPAddress.Any, port);
        }

        if (IPAddress.TryParse(host, out var address))
        {
            return new IPEndPoint(address, port);
        }

        try
        {
            var ipv4First = Dns.GetHostAddresses(host).OrderBy(a => a.AddressFamily != AddressFamily.InterNetwork);
            return new IPEndPoint(ipv4First.First(), port);
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            throw new FormatException($"{flag}: host \"{host}\" cannot be resolved", e);
        }
    }

    /// <summary>A listener on [::] serves both families. A kernel without IPv6 needs 0.0.0.0 instead.</summary>
    public static IPEndPoint Supported(IPEndPoint listen)
    {
        var isUnsupported = listen.Address.Equals(IPAddress.IPv6Any) && !System.Net.Sockets.Socket.OSSupportsIPv6;
        return isUnsupported ? new IPEndPoint(IPAddress.Any, listen.Port) : listen;
    }

    public static bool IsWildcard(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>True for an IPv4 or IPv6 address without prefix length, brackets, port or zone.</summary>
    public static bool IsBareIp(string text)
    {
        if (text.AsSpan().ContainsAny("/[%") || !IPAddress.TryParse(text, out var address))
        {
            return false;
        }

        var isIPv4 = address.AddressFamily == AddressFamily.InterNetwork;
        return isIPv4 ? text.AsSpan().Count('.') == 3 : !address.IsIPv4MappedToIPv6;
    }

    /// <summary>The address that others dial when the node listens on <paramref name="listen"/>: that one, or the machine's first if it listens on all.</summary>
    public static IPEndPoint Advertised(IPEndPoint listen) => IsWildcard(listen.Address)
        ? new IPEndPoint(AddressChoice.First(MachineAddresses.Read(listen.Address)), listen.Port)
        : listen;
}

using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.Daemon.Standby;

/// <summary>Resolves the listen, advertise and data path addresses as Docker does.</summary>
internal static class AdvertisedAddress
{
    private const ushort DefaultPort = 2377;

    /// <summary>Where the node listens: an address, host:port, or nothing.</summary>
    public static IPEndPoint Listen(string text) => text.Length == 0 ? new IPEndPoint(IPAddress.Any, DefaultPort) : Parse("ListenAddr", text, DefaultPort);

    /// <summary>Where others dial the node.</summary>
    /// <param name="text">An address or an interface, with or without port; empty to find it out.</param>
    /// <param name="listen">Where it listens.</param>
    /// <param name="peers">host:port of managers that it joins: the address by which the first is reached is the node's own.</param>
    /// <exception cref="MembershipException">None can be chosen.</exception>
    public static IPEndPoint Choose(string text, IPEndPoint listen, params IReadOnlyList<string> peers)
    {
        if (text.Length > 0)
        {
            return Parse("AdvertiseAddr", text, (ushort)listen.Port);
        }

        if (!listen.Address.Equals(IPAddress.Any))
        {
            return listen;
        }

        return new IPEndPoint(peers.Count == 0 ? OnlyAddress() : SourceAddressFor([.. peers.Select(p => Parse("RemoteAddrs", p, DefaultPort))]), listen.Port);
    }

    /// <summary>A manager's host:port, with the usual port if it has none.</summary>
    public static string Manager(string text) => text.LastIndexOf(':') > text.LastIndexOf(']') ? text : $"{text}:{DefaultPort}";

    /// <summary>Resolves the address or interface for overlay traffic. Behind NAT the address need not be local.</summary>
    /// <exception cref="MembershipException">The text is neither.</exception>
    public static string DataPath(string text)
    {
        if (Interfaces().FirstOrDefault(i => i.Name == text) is { Name: not null } named)
        {
            return named.Address.ToString();
        }

        return text.Length == 0 || (IPAddress.TryParse(text, out var address) && address.ToString() == text && address.GetAddressBytes() is [> 0 and < 224, _, _, _])
            ? text
            : throw new MembershipException($"--data-path-addr: \"{text}\" must be a unicast IPv4 address without a port, or a network interface that has one");
    }

    /// <summary>Whether this machine has the address.</summary>
    public static bool IsLocal(IPAddress address) => address.Equals(IPAddress.Any) || IPAddress.IsLoopback(address)
        || NetworkInterface.GetAllNetworkInterfaces().Any(i => i.GetIPProperties().UnicastAddresses.Any(a => a.Address.Equals(address)));

    private static IPEndPoint Parse(string field, string text, ushort defaultPort)
    {
        var colon = text.LastIndexOf(':');
        var (host, port) = colon > text.LastIndexOf(']') ? (text[..colon], text[(colon + 1)..]) : (text, defaultPort.ToString(CultureInfo.InvariantCulture));
        if (Interfaces().FirstOrDefault(i => i.Name == host) is { Name: not null } named)
        {
            host = named.Address.ToString();
        }

        try
        {
            return Addresses.Parse(field, $"{host}:{port}");
        }
        catch (FormatException e)
        {
            throw new MembershipException(e.Message, e);
        }
    }

    private static IPAddress OnlyAddress()
    {
        var all = Interfaces().Where(i => !IPAddress.IsLoopback(i.Address)).ToList();
        return all.Count switch
        {
            1 => all[0].Address,
            0 => throw new MembershipException("could not find the system's IP address"),
            _ => throw new MembershipException("could not choose an IP address to advertise since this system has multiple addresses on "
                + $"{(all.DistinctBy(i => i.Name).Count() > 1 ? "different interfaces" : $"interface {all[0].Name}")} "
                + $"({string.Join(" and ", all.Take(2).Select(i => $"{i.Address} on {i.Name}"))})"),
        };
    }

    // The kernel says which of its addresses it would use; nothing is sent.
    private static IPAddress SourceAddressFor(IReadOnlyList<IPEndPoint> peers)
    {
        SocketException? failure = null;
        foreach (var peer in peers)
        {
            using var probe = new Socket(peer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            try
            {
                probe.Connect(peer);
                return ((IPEndPoint)probe.LocalEndPoint!).Address;
            }
            catch (SocketException e)
            {
                failure ??= e;
            }
        }

        throw new MembershipException($"cannot reach manager {peers[0]}: {failure!.Message}", failure);
    }

    private static IEnumerable<(string Name, IPAddress Address)> Interfaces() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(i => i.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
        .SelectMany(i => i.GetIPProperties().UnicastAddresses.Where(a => a.Address.AddressFamily == AddressFamily.InterNetwork).Select(a => (i.Name, a.Address)));
}

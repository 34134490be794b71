using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The host's link to the other nodes.</summary>
/// <param name="Mtu">MTU of the interface that carries VXLAN traffic.</param>
/// <param name="IsBehindNat">No interface has an IPv4 address by which other nodes know this one.</param>
/// <param name="Uplink">The /30 between the host and its router.</param>
internal sealed record HostLink(int Mtu, bool IsBehindNat, Subnet Uplink)
{
    public const int EthernetMtu = 1500;

    public static HostLink Ethernet { get; } = new(EthernetMtu, IsBehindNat: false, HostRoutes.ChooseUplink([]));
}

/// <summary>Inspects the host's own network namespace.</summary>
internal static class HostNetwork
{
    private const int MaxMtu = 9000;

    private static readonly string[] Programs = ["ip", "bridge", "nft", "nsenter", "unshare", "setsid", "sed"];

    /// <summary>Takes an exclusive lock file; null while another process holds it.</summary>
    public static FileStream? TryLock(string path)
    {
        try
        {
            Directory.CreateDirectory(HostNames.RunDirectory);
            return new FileStream(path, new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, UnixCreateMode = NetworkFiles.Private });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Creates every kind of device and rule that overlay networking needs, in a temporary network namespace.</summary>
    /// <returns>What the host lacks; empty if nothing.</returns>
    public static async Task<string> ProbeAsync(IShell shell, CancellationToken cancellationToken)
    {
        if (Array.FindAll(Programs, p => !Shell.Has(p)) is { Length: > 0 } missing)
        {
            return $"these programs are missing: {string.Join(", ", missing)}";
        }

        try
        {
            await shell.RunAsync(RouterScript.Probe, cancellationToken);
            return "";
        }
        catch (NetworkException e)
        {
            return $"the kernel check for VXLAN, veth, policy routing and nftables failed: {e.Message}";
        }
    }

    /// <param name="address">The address by which other nodes know this one.</param>
    /// <param name="peers">Their paths may lead through interfaces with a smaller MTU.</param>
    public static HostLink LinkOf(string address, IEnumerable<NetworkNode> peers)
    {
        var advertised = IPAddress.Parse(address);
        var source = SourceFor(advertised);
        var own = MtuOf(NetworkNamespace.Host, advertised);
        var mtu = own > 0 || source is null ? own : MtuOf(NetworkNamespace.Host, source);
        var usable = mtu is > 0 and <= ushort.MaxValue ? Math.Min(mtu, MaxMtu) : HostLink.EthernetMtu;
        var ofPaths = peers.SelectMany(peer => (int[])[peer.PlainPath?.Mtu ?? 0, peer.TunnelPath?.Mtu ?? 0]);
        return new HostLink(
            ofPaths.Where(size => size > 0).Append(usable).Min(),
            IsBehindNat: own == 0 || !advertised.IsIPv4(),
            HostRoutes.ChooseUplink(HostRoutes.Read()));
    }

    /// <summary>MTU of the device that has the address; 0 when none has it.</summary>
    /// <remarks><see cref="NetworkCards"/> reads files for every device, and the host has one per container.</remarks>
    internal static int MtuOf(NetworkNamespace space, IPAddress address)
    {
        var own = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        using var socket = NetlinkSocket.OpenRoute(space);
        int? device = null;
        socket.Dump(AddressMessages.DumpAddresses(), reply => device ??= AddressMessages.DeviceOf(reply, own));
        return device is { } index && socket.Get(LinkMessages.Get(index)) is { } link ? LinkMessages.MtuOf(link) : 0;
    }

    // Connecting a UDP socket looks the route up and sends nothing.
    internal static IPAddress? SourceFor(IPAddress destination)
    {
        try
        {
            using var socket = new Socket(destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(destination, (int)OverlayNetworking.DefaultPort);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}

using System.Buffers.Binary;
using System.Net.Sockets;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A UDP entry of the connection tracking table.</summary>
/// <param name="Destination">The address that the client sends to.</param>
/// <param name="Port">The port that the client sends to.</param>
/// <param name="Backend">The destination address after NAT.</param>
internal readonly record struct UdpFlow(uint Destination, ushort Port, uint Backend);

/// <summary>Deletes conntrack entries over netlink with one scan of the table. The <c>conntrack</c> program needs a scan for each port.</summary>
internal static class Conntrack
{
    private const string Purpose = "delete conntrack entries";
    private const int FamilyHeader = 4;
    private const ushort Get = 0x101;
    private const ushort Delete = 0x102;
    private const ushort OriginalTuple = 1, ReplyTuple = 2, Addresses = 1, Protocol = 2, Source = 1, Destination = 2, Number = 1, DestinationPort = 3;

    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static void DeleteUdp(NetworkNamespace space, Func<UdpFlow, bool> isStale)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        var stale = new List<byte[]>();
        socket.Dump(new(Purpose, Get, NetlinkMessage.Dump, [(byte)AddressFamily.InterNetwork, 0, 0, 0]), entry =>
        {
            if (Parse(entry[FamilyHeader..]) is { } flow && isStale(flow))
            {
                stale.Add(entry.ToArray());
            }
        });
        foreach (var entry in stale)
        {
            var message = new NetlinkMessage(Purpose, Delete, NetlinkMessage.Acknowledge, entry);
            socket.Send(message with { ExpectedError = Errno.NoEntry });
        }
    }

    private static UdpFlow? Parse(ReadOnlySpan<byte> entry) => Find(entry, OriginalTuple, Protocol, Number) is [(byte)ProtocolType.Udp]
        ? new UdpFlow(
            BinaryPrimitives.ReadUInt32BigEndian(Find(entry, OriginalTuple, Addresses, Destination)),
            BinaryPrimitives.ReadUInt16BigEndian(Find(entry, OriginalTuple, Protocol, DestinationPort)),
            BinaryPrimitives.ReadUInt32BigEndian(Find(entry, ReplyTuple, Addresses, Source)))
        : null;
}

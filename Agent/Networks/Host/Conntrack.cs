using System.Buffers.Binary;
using System.Net.Sockets;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A UDP entry of the connection tracking table.</summary>
/// <param name="Destination">The address that the client sends to.</param>
/// <param name="Port">The port that the client sends to.</param>
/// <param name="Backend">The destination address after NAT.</param>
internal readonly record struct UdpFlow(uint Destination, ushort Port, uint Backend);

/// <summary>
/// Deletes and changes conntrack entries over netlink with one scan of the table. The <c>conntrack</c> program needs a
/// scan for each port. Its calls block, and throw <see cref="NetworkException"/> if the kernel refuses.
/// </summary>
internal static class Conntrack
{
    private const string Purpose = "change conntrack entries";
    private const ushort Update = 0x100;
    private const ushort Get = 0x101;
    private const ushort Delete = 0x102;
    private const ushort OriginalTuple = 1, ReplyTuple = 2, Addresses = 1, Protocol = 2, Source = 1, Destination = 2, Number = 1, DestinationPort = 3;
    private const ushort SourcePort = 2;
    private const ushort Status = 3;
    private const ushort ProtocolInfo = 4;
    private const ushort Mark = 8;
    private const ushort Zone = 18;
    private const ushort StatusMask = 26;
    private const int SeenReply = 2;
    private const ushort TcpInfo = 1;
    private const ushort TcpState = 1;
    private const ushort OriginalFlags = 4;
    private const ushort ReplyFlags = 5;
    private const byte BeLiberal = 8;

    private static readonly byte[] FamilyHeader = [(byte)AddressFamily.InterNetwork, 0, 0, 0];

    public static void DeleteUdp(NetworkNamespace space, Func<UdpFlow, bool> isStale) =>
        Change(space, entry => ParseUdp(entry) is { } flow && isStale(flow) ? Deletion(entry) : null);

    /// <summary>From Linux 5.15 on, the kernel passes only the flows without a reply.</summary>
    public static void DeleteUnansweredTcp(NetworkNamespace space, Func<TcpFlow, bool> isStale) => Change(
        space,
        entry => ParseTcp(entry) is { } flow && isStale(flow) ? Deletion(entry) : null,
        Join(BigEndian(Status, 0), BigEndian(StatusMask, SeenReply)));

    public static List<TcpFlow> ListTcp(NetworkNamespace space, Func<TcpFlow, bool> isChosen) =>
        UpdateTcp(space, isChosen, attribute: null);

    /// <returns>The chosen flows, with their earlier marks.</returns>
    public static List<TcpFlow> MarkTcp(NetworkNamespace space, Func<TcpFlow, bool> isChosen, int mark) =>
        UpdateTcp(space, isChosen, BigEndian(Mark, mark));

    /// <summary>Packets outside the window of the chosen flows are no longer invalid.</summary>
    public static void IgnoreTcpWindow(NetworkNamespace space, Func<TcpFlow, bool> isChosen)
    {
        byte[] flagAndMask = [BeLiberal, BeLiberal];
        var flags = Nested(TcpInfo, Bytes(OriginalFlags, flagAndMask), Bytes(ReplyFlags, flagAndMask));
        UpdateTcp(space, isChosen, Nested(ProtocolInfo, flags));
    }

    private static List<TcpFlow> UpdateTcp(NetworkNamespace space, Func<TcpFlow, bool> isChosen, byte[]? attribute)
    {
        var chosen = new List<TcpFlow>();
        Change(space, entry =>
        {
            if (ParseTcp(entry) is not { } flow || !isChosen(flow))
            {
                return null;
            }

            chosen.Add(flow);
            var tuple = Nested(OriginalTuple, Find(entry, OriginalTuple).ToArray());
            var zone = Find(entry, Zone).IsEmpty ? [] : Bytes(Zone, Find(entry, Zone));
            return attribute is null ? null : Message(Update, Join(FamilyHeader, tuple, zone, attribute));
        });
        return chosen;
    }

    private static void Change(
        NetworkNamespace space, Func<ReadOnlySpan<byte>, NetlinkMessage?> changeOf, byte[]? filter = null)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        var changes = new List<NetlinkMessage>();
        socket.Dump(new(Purpose, Get, NetlinkMessage.Dump, Join(FamilyHeader, filter ?? [])), entry =>
        {
            if (changeOf(entry[FamilyHeader.Length..]) is { } change)
            {
                changes.Add(change);
            }
        });
        foreach (var change in changes)
        {
            socket.Send(change);
        }
    }

    private static NetlinkMessage Deletion(ReadOnlySpan<byte> entry) => Message(Delete, [.. FamilyHeader, .. entry]);

    private static NetlinkMessage Message(ushort type, byte[] body) =>
        new(Purpose, type, NetlinkMessage.Acknowledge, body) { ExpectedError = Errno.NoEntry };

    private static UdpFlow? ParseUdp(ReadOnlySpan<byte> entry)
    {
        if (Find(entry, OriginalTuple, Protocol, Number) is not [(byte)ProtocolType.Udp])
        {
            return null;
        }

        var original = ParseTuple(Find(entry, OriginalTuple));
        return new UdpFlow(original.Destination, original.DestinationPort, ParseTuple(Find(entry, ReplyTuple)).Source);
    }

    private static TcpFlow? ParseTcp(ReadOnlySpan<byte> entry)
    {
        if (Find(entry, ProtocolInfo, TcpInfo, TcpState) is not [var state])
        {
            return null;
        }

        var mark = Find(entry, Mark);
        return new TcpFlow(
            ParseTuple(Find(entry, OriginalTuple)),
            ParseTuple(Find(entry, ReplyTuple)),
            (TcpFlowState)state,
            mark.IsEmpty ? 0 : BinaryPrimitives.ReadUInt32BigEndian(mark));
    }

    private static FlowTuple ParseTuple(ReadOnlySpan<byte> tuple) => new(
        BinaryPrimitives.ReadUInt32BigEndian(Find(tuple, Addresses, Source)),
        BinaryPrimitives.ReadUInt16BigEndian(Find(tuple, Protocol, SourcePort)),
        BinaryPrimitives.ReadUInt32BigEndian(Find(tuple, Addresses, Destination)),
        BinaryPrimitives.ReadUInt16BigEndian(Find(tuple, Protocol, DestinationPort)));
}

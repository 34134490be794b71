using System.Net;
using System.Net.Sockets;
using System.Text;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The matches and statements of nftables rules, as <c>nft</c> compiles them. An expression numbers its attributes
/// from 1, in the order of its enumeration in <c>linux/netfilter/nf_tables.h</c>. Pure.
/// </summary>
internal static class NftExpressions
{
    private const int VerdictRegister = 0;
    private const int FirstRegister = 1;
    private const int SecondRegister = 2;
    private const int NetworkHeader = 1;
    private const int TransportHeader = 2;
    private const int Equal = 0;
    private const int NotEqual = 1;
    private const int MetaMark = 3;
    private const int MetaInputDevice = 6;
    private const int MetaProtocol = 16;
    private const int DeviceNameSize = 16;
    private const int ConntrackDirection = 1;
    private const int ConntrackSource = 19;
    private const int ConntrackDestination = 20;
    private const byte OriginalDirection = 0;
    private const byte ReplyDirection = 1;
    private const int DestinationNat = 1;
    private const int Inet = 2;
    private const int DropVerdict = 0;

    /// <summary><c>ip daddr ADDRESS</c></summary>
    public static byte[] DestinationIs(IPAddress address) =>
        MatchPayload(NetworkHeader, offset: 16, Equal, address.GetAddressBytes());

    /// <summary><c>ip saddr != ADDRESS</c></summary>
    public static byte[] SourceIsNot(IPAddress address) =>
        MatchPayload(NetworkHeader, offset: 12, NotEqual, address.GetAddressBytes());

    /// <summary><c>meta l4proto PROTOCOL</c></summary>
    public static byte[] ProtocolIs(ProtocolType protocol) => MatchMeta(MetaProtocol, [(byte)protocol]);

    /// <summary><c>th dport PORT</c></summary>
    public static byte[] DestinationPortIs(int port) => MatchPayload(TransportHeader, offset: 2, Equal, BytesOf(port));

    /// <summary><c>icmp type TYPE</c></summary>
    public static byte[] IcmpTypeIs(byte type) =>
        Join(ProtocolIs(ProtocolType.Icmp), MatchPayload(TransportHeader, offset: 0, Equal, [type]));

    /// <summary><c>ct reply ip saddr ADDRESS</c></summary>
    public static byte[] ReplySourceIs(IPAddress address) => MatchTuple(ConntrackSource, ReplyDirection, address);

    /// <summary><c>ct original ip daddr ADDRESS</c></summary>
    public static byte[] OriginalDestinationIs(IPAddress address) =>
        MatchTuple(ConntrackDestination, OriginalDirection, address);

    /// <summary><c>ct direction reply</c></summary>
    public static byte[] IsReply() => Join(
        Expression("ct", BigEndian(1, FirstRegister), BigEndian(2, ConntrackDirection)),
        Compare(Equal, [ReplyDirection]));

    /// <summary><c>iifname NAME</c></summary>
    public static byte[] InputDeviceIs(string name) =>
        MatchMeta(MetaInputDevice, Encoding.ASCII.GetBytes(name.PadRight(DeviceNameSize, '\0')));

    /// <summary><c>meta mark set MARK</c></summary>
    public static byte[] SetMark(int mark) => Join(
        Load(FirstRegister, BitConverter.GetBytes(mark)),
        Expression("meta", BigEndian(2, MetaMark), BigEndian(3, FirstRegister)));

    /// <summary><c>dnat to ADDRESS</c></summary>
    public static byte[] Dnat(IPAddress address) =>
        Join(Load(FirstRegister, address.GetAddressBytes()), Nat(portRegister: []));

    /// <summary><c>dnat to ADDRESS:PORT</c></summary>
    public static byte[] Dnat(IPAddress address, int port) => Join(
        Load(FirstRegister, address.GetAddressBytes()),
        Load(SecondRegister, BytesOf(port)),
        Nat(portRegister: BigEndian(5, SecondRegister)));

    /// <summary><c>drop</c></summary>
    public static byte[] Drop() =>
        Expression("immediate", BigEndian(1, VerdictRegister), Nested(2, Nested(2, BigEndian(1, DropVerdict))));

    private static byte[] MatchPayload(int header, int offset, int comparison, byte[] value)
    {
        var field = Join(BigEndian(2, header), BigEndian(3, offset), BigEndian(4, value.Length));
        return Join(Expression("payload", BigEndian(1, FirstRegister), field), Compare(comparison, value));
    }

    private static byte[] MatchMeta(int key, byte[] value) =>
        Join(Expression("meta", BigEndian(1, FirstRegister), BigEndian(2, key)), Compare(Equal, value));

    private static byte[] MatchTuple(int key, byte direction, IPAddress address) => Join(
        Expression("ct", BigEndian(1, FirstRegister), BigEndian(2, key), Bytes(3, [direction])),
        Compare(Equal, address.GetAddressBytes()));

    private static byte[] Compare(int comparison, byte[] value) =>
        Expression("cmp", BigEndian(1, FirstRegister), BigEndian(2, comparison), Nested(3, Bytes(1, value)));

    private static byte[] Load(int register, byte[] value) =>
        Expression("immediate", BigEndian(1, register), Nested(2, Bytes(1, value)));

    private static byte[] Nat(byte[] portRegister) =>
        Expression("nat", BigEndian(1, DestinationNat), BigEndian(2, Inet), BigEndian(3, FirstRegister), portRegister);

    private static byte[] Expression(string name, params ReadOnlySpan<byte[]> attributes) =>
        Nested(1, Text(1, name), Nested(2, attributes));

    private static byte[] BytesOf(int port) => [(byte)(port >> 8), (byte)port];
}

using System.Text;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;
using static SwarmOrleans.Agent.Networks.NetlinkMessage;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The rtnetlink messages for network devices. Numbers are those of <c>linux/if_link.h</c>. Pure.</summary>
internal static class LinkMessages
{
    private const ushort NewLink = 16;
    private const ushort DeleteLink = 17;
    private const ushort GetLink = 18;
    private const ushort SetLink = 19;

    private const int HeaderSize = 16;
    private const int UpFlag = 1;

    private const ushort Name = 3;
    private const ushort Mtu = 4;
    private const ushort LinkInfo = 18;
    private const ushort Alias = 20;
    private const ushort NamespaceDescriptor = 28;
    private const ushort TransmitQueues = 31;
    private const ushort ReceiveQueues = 32;
    private const ushort InfoKind = 1;
    private const ushort InfoData = 2;
    private const ushort VethPeer = 1;

    /// <summary>Creates a veth pair whose peer is in the network namespace with that file descriptor.</summary>
    public static NetlinkMessage AddVeth(string name, string peer, int peerNamespace, int mtu)
    {
        var other = Bytes(VethPeer, Join(VethEnd(peer, mtu), Number(NamespaceDescriptor, peerNamespace)));
        var body = Join(VethEnd(name, mtu), Nested(LinkInfo, Text(InfoKind, "veth"), Nested(InfoData, other)));
        return new($"create the veth pair {name} and {peer}", NewLink, Acknowledge | Create | Exclusive, body);
    }

    /// <summary>The device need not exist.</summary>
    public static NetlinkMessage Delete(string name) =>
        new($"delete device {name}", DeleteLink, Acknowledge, Named(name)) { ExpectedError = Errno.NoDevice };

    public static NetlinkMessage Get(string name) => new($"find device {name}", GetLink, Acknowledge, Named(name));

    /// <summary>The device need not exist.</summary>
    public static NetlinkMessage Get(int index)
    {
        var header = new byte[HeaderSize];
        BitConverter.TryWriteBytes(header.AsSpan(4), index);
        return new($"find device {index}", GetLink, Acknowledge, header) { ExpectedError = Errno.NoDevice };
    }

    public static NetlinkMessage SetUp(string name) =>
        new($"bring device {name} up", SetLink, Acknowledge, Named(name, UpFlag));

    public static NetlinkMessage SetAlias(string name, string alias)
    {
        var body = Join(Named(name), Bytes(Alias, Encoding.ASCII.GetBytes(alias)));
        return new($"set the alias of {name}", SetLink, Acknowledge, body);
    }

    /// <summary>The device's alias, from the reply to <see cref="Get(string)"/>.</summary>
    public static string AliasOf(byte[] reply) =>
        Encoding.ASCII.GetString(Find(reply.AsSpan(HeaderSize), Alias)).TrimEnd('\0');

    /// <summary>The device's index, from the reply to <see cref="Get(string)"/>.</summary>
    public static int IndexOf(byte[] reply) => BitConverter.ToInt32(reply, 4);

    /// <summary>The device's name, from the reply to <see cref="Get(int)"/>.</summary>
    public static string NameOf(byte[] reply) =>
        Encoding.ASCII.GetString(Find(reply.AsSpan(HeaderSize), Name)).TrimEnd('\0');

    /// <summary>Whether the device is a bridge, from the reply to <see cref="Get(int)"/>.</summary>
    public static bool IsBridge(byte[] reply) =>
        Find(reply.AsSpan(HeaderSize), LinkInfo, InfoKind).StartsWith("bridge"u8);

    /// <summary>The device's MTU, from the reply to <see cref="Get(int)"/>.</summary>
    public static int MtuOf(byte[] reply) => BitConverter.ToInt32(Find(reply.AsSpan(HeaderSize), Mtu));

    // Without a number of queues, the kernel creates one for each CPU and then waits for RCU to remove all but one.
    private static byte[] VethEnd(string name, int mtu) =>
        Join(Named(name), Number(Mtu, mtu), Number(TransmitQueues, 1), Number(ReceiveQueues, 1));

    // The header ends with the flags and the mask of those that change.
    private static byte[] Named(string name, int flags = 0)
    {
        var header = new byte[HeaderSize];
        BitConverter.TryWriteBytes(header.AsSpan(8), flags);
        BitConverter.TryWriteBytes(header.AsSpan(12), flags);
        return Join(header, Text(Name, name));
    }
}

using System.Net;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;
using static SwarmOrleans.Agent.Networks.NetlinkMessage;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The messages that list addresses. Numbers are those of <c>linux/if_addr.h</c>. Pure.</summary>
internal static class AddressMessages
{
    private const ushort GetAddresses = 22;
    private const int HeaderSize = 8;
    private const byte Inet = 2;
    private const ushort LocalAddress = 2;
    private const ushort PeerAddress = 1;
    private const byte LinkScope = 253;

    // Temporary, duplicate, deprecated and tentative IPv6 addresses.
    private const byte Unstable = 0x01 | 0x08 | 0x20 | 0x40;

    public static NetlinkMessage DumpAddresses() =>
        new("list the addresses", GetAddresses, Dump, new byte[HeaderSize]);

    /// <summary>The index of the device, if this reply to <see cref="DumpAddresses"/> is about the address.</summary>
    public static int? DeviceOf(ReadOnlySpan<byte> reply, IPAddress address)
    {
        var isMatch = BytesOf(reply).SequenceEqual(address.GetAddressBytes());
        return isMatch ? BitConverter.ToInt32(reply[4..]) : null;
    }

    /// <summary>Null unless other machines can use the address of this reply, and it lasts.</summary>
    public static (int Device, IPAddress Address, int PrefixLength)? ParseStable(ReadOnlySpan<byte> reply)
    {
        var bytes = BytesOf(reply);
        var isStable = reply[0] == Inet || (reply[2] & Unstable) == 0;
        if (bytes.Length is not (4 or 16) || reply[3] >= LinkScope || !isStable)
        {
            return null;
        }

        return (BitConverter.ToInt32(reply[4..]), new IPAddress(bytes), reply[1]);
    }

    private static ReadOnlySpan<byte> BytesOf(ReadOnlySpan<byte> reply)
    {
        var local = Find(reply[HeaderSize..], LocalAddress);
        return local.IsEmpty ? Find(reply[HeaderSize..], PeerAddress) : local;
    }
}

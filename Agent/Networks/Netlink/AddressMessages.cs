using System.Net;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;
using static SwarmOrleans.Agent.Networks.NetlinkMessage;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The messages that list IPv4 addresses. Numbers are those of <c>linux/if_addr.h</c>. Pure.</summary>
internal static class AddressMessages
{
    private const ushort GetAddresses = 22;
    private const int HeaderSize = 8;
    private const byte Inet = 2;
    private const ushort LocalAddress = 2;

    public static NetlinkMessage DumpAddresses() =>
        new("list the addresses", GetAddresses, Dump, [Inet, .. new byte[HeaderSize - 1]]);

    /// <summary>The index of the device, if this reply to <see cref="DumpAddresses"/> is about the address.</summary>
    public static int? DeviceOf(ReadOnlySpan<byte> reply, IPAddress address)
    {
        var isMatch = Find(reply[HeaderSize..], LocalAddress).SequenceEqual(address.GetAddressBytes());
        return isMatch ? BitConverter.ToInt32(reply[4..]) : null;
    }
}

using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>An ICMP echo reply.</summary>
internal sealed record EchoReply(string Source, byte Ttl, byte[] Payload);

/// <summary>ICMP echo messages (RFC 792) on a raw socket.</summary>
internal static class IcmpEcho
{
    private const int HeaderSize = 8;
    private const int MinIpHeader = 20;
    private const byte RequestType = 8;
    private const byte ReplyType = 0;
    private const int RawLevel = 255;
    private const int FilterOption = 1;

    /// <summary>It receives echo replies only, so the pings of containers cannot fill its buffer.</summary>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static Socket OpenSocket(NetworkNamespace router)
    {
        var socket = router.Bind(SocketType.Raw, new IPEndPoint(IPAddress.Any, 0), ProtocolType.Icmp);
        socket.SetRawSocketOption(RawLevel, FilterOption, BitConverter.GetBytes(~(1 << ReplyType)));
        return socket;
    }

    public static byte[] Request(ushort identifier, ReadOnlySpan<byte> payload)
    {
        var message = new byte[HeaderSize + payload.Length];
        message[0] = RequestType;
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(4), identifier);
        payload.CopyTo(message.AsSpan(HeaderSize));
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(2), InternetChecksum.Of(message));
        return message;
    }

    /// <summary>Null unless the IPv4 packet is a reply to a request with that identifier.</summary>
    public static EchoReply? ParseReply(ReadOnlySpan<byte> packet, ushort identifier)
    {
        var start = packet.IsEmpty ? 0 : 4 * (packet[0] & 0xf);
        if (start < MinIpHeader || packet.Length < start + HeaderSize)
        {
            return null;
        }

        var message = packet[start..];
        if (message[0] != ReplyType || BinaryPrimitives.ReadUInt16BigEndian(message[4..]) != identifier)
        {
            return null;
        }

        return new EchoReply(new IPAddress(packet[12..16]).ToString(), packet[8], message[HeaderSize..].ToArray());
    }
}

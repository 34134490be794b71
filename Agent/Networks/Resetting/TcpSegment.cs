using System.Buffers.Binary;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>IPv4 packets for a raw socket. The kernel fills in the IP length and checksum. Pure.</summary>
internal static class TcpSegment
{
    private const int HeaderSize = 20;
    private const byte VersionAndLength = 0x45;
    private const byte Ttl = 64;
    private const byte AckFlag = 0x10;

    public static byte[] Ack(FlowTuple tuple, uint sequence)
    {
        var packet = new byte[2 * HeaderSize];
        var ip = packet.AsSpan(0, HeaderSize);
        ip[0] = VersionAndLength;
        ip[8] = Ttl;
        ip[9] = (byte)ProtocolType.Tcp;
        BinaryPrimitives.WriteUInt32BigEndian(ip[12..], tuple.Source);
        BinaryPrimitives.WriteUInt32BigEndian(ip[16..], tuple.Destination);

        var tcp = packet.AsSpan(HeaderSize);
        BinaryPrimitives.WriteUInt16BigEndian(tcp, tuple.SourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[2..], tuple.DestinationPort);
        BinaryPrimitives.WriteUInt32BigEndian(tcp[4..], sequence);
        tcp[12] = (HeaderSize / 4) << 4;
        tcp[13] = AckFlag;
        BinaryPrimitives.WriteUInt16BigEndian(tcp[14..], ushort.MaxValue);
        var checksum = InternetChecksum.Of([.. ip[12..], 0, (byte)ProtocolType.Tcp, 0, HeaderSize, .. tcp]);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[16..], checksum);
        return packet;
    }
}

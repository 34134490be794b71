using System.Buffers.Binary;
using System.Security.Cryptography;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A challenge or its reply, authenticated with the key that two nodes share. Pure.</summary>
/// <param name="Sender">The number of the node that sends it.</param>
/// <param name="IsTunnel">It tests the WireGuard port.</param>
/// <param name="Nonce">A reply repeats it.</param>
internal sealed record DataPathProbe(uint Sender, bool IsTunnel, ulong Nonce)
{
    /// <summary>"SOP1" is neither a VXLAN header nor a WireGuard message, so their devices drop it.</summary>
    public const uint Magic = 0x534f5031;

    private const int Signed = 19;
    private const int Length = Signed + HMACSHA256.HashSizeInBytes;

    public bool IsReply { get; init; }

    /// <summary>The sender would not use this path for traffic.</summary>
    public bool IsDiagnostic { get; init; }

    /// <summary>Null for another kind of packet. The result is not authenticated.</summary>
    public static DataPathProbe? Parse(ReadOnlySpan<byte> packet)
    {
        if (packet.Length != Length || BinaryPrimitives.ReadUInt32BigEndian(packet) != Magic)
        {
            return null;
        }

        var sender = BinaryPrimitives.ReadUInt32BigEndian(packet[4..]);
        return new DataPathProbe(sender, packet[16] == 1, BinaryPrimitives.ReadUInt64BigEndian(packet[8..]))
        {
            IsReply = packet[17] == 1,
            IsDiagnostic = packet[18] == 1,
        };
    }

    public bool IsSignedIn(ReadOnlySpan<byte> packet, byte[] key) =>
        CryptographicOperations.FixedTimeEquals(packet, Sign(key));

    public byte[] Sign(byte[] key)
    {
        var packet = new byte[Length];
        BinaryPrimitives.WriteUInt32BigEndian(packet, Magic);
        BinaryPrimitives.WriteUInt32BigEndian(packet.AsSpan(4), Sender);
        BinaryPrimitives.WriteUInt64BigEndian(packet.AsSpan(8), Nonce);
        packet[16] = Convert.ToByte(IsTunnel);
        packet[17] = Convert.ToByte(IsReply);
        packet[18] = Convert.ToByte(IsDiagnostic);
        HMACSHA256.HashData(key, packet.AsSpan(0, Signed), packet.AsSpan(Signed));
        return packet;
    }
}

using System.Buffers.Binary;
using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Encodes and finds the attributes of netlink messages. Pure.</summary>
internal static class NetlinkAttribute
{
    private const int HeaderSize = 4;
    private const int NestedFlag = 0x8000;
    private const int TypeMask = 0x3fff;

    public static byte[] Bytes(int type, ReadOnlySpan<byte> value)
    {
        var attribute = new byte[Align(HeaderSize + value.Length)];
        BitConverter.TryWriteBytes(attribute, checked((ushort)(HeaderSize + value.Length)));
        BitConverter.TryWriteBytes(attribute.AsSpan(2), (ushort)type);
        value.CopyTo(attribute.AsSpan(HeaderSize));
        return attribute;
    }

    public static byte[] Text(int type, string value) => Bytes(type, Encoding.ASCII.GetBytes(value + '\0'));

    /// <summary>In host byte order, as rtnetlink has it.</summary>
    public static byte[] Number(int type, int value) => Bytes(type, BitConverter.GetBytes(value));

    /// <summary>In network byte order, as netfilter has it.</summary>
    public static byte[] BigEndian(int type, int value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return Bytes(type, bytes);
    }

    public static byte[] Nested(int type, params ReadOnlySpan<byte[]> parts) => Bytes(type | NestedFlag, Join(parts));

    public static byte[] Join(params ReadOnlySpan<byte[]> parts)
    {
        using var joined = new MemoryStream();
        foreach (var part in parts)
        {
            joined.Write(part);
        }

        return joined.ToArray();
    }

    /// <summary>The value at a path of nested attributes; empty if there is none.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> attributes, params ReadOnlySpan<ushort> path)
    {
        while (!path.IsEmpty && attributes.Length >= HeaderSize)
        {
            var length = BitConverter.ToUInt16(attributes);
            if ((BitConverter.ToUInt16(attributes[2..]) & TypeMask) == path[0])
            {
                attributes = attributes[HeaderSize..length];
                path = path[1..];
            }
            else
            {
                attributes = Skip(attributes, length);
            }
        }

        return path.IsEmpty ? attributes : [];
    }

    /// <summary>What follows an attribute or a message of that length.</summary>
    public static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> data, int length) =>
        data[Math.Min(Align(length), data.Length)..];

    private static int Align(int length) => (length + 3) & ~3;
}

using System.Buffers;
using System.Buffers.Binary;
using SwarmOrleans.Store.Encryption;

namespace SwarmOrleans.Store.Proposing;

/// <summary>A log entry: several commands under one seal, each with its length before it.</summary>
internal static class EntryCodec
{
    /// <summary>
    /// Where long entries are put together and taken apart, one at a time. The shared pool keeps an array of every length for every thread that ever did it.
    /// </summary>
    public static ArrayPool<byte> Buffers { get; } = ArrayPool<byte>.Create(4 << 20, 2);

    public static byte[] Encode(FrameCipher cipher, IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        var length = commands.Sum(c => sizeof(int) + c.Length);
        var buffer = Buffers.Rent(length);
        try
        {
            var rest = buffer.AsSpan(0, length);
            foreach (var command in commands)
            {
                BinaryPrimitives.WriteInt32LittleEndian(rest, command.Length);
                command.Span.CopyTo(rest[sizeof(int)..]);
                rest = rest[(sizeof(int) + command.Length)..];
            }

            return cipher.Seal(FramePurpose.Entry, 0, buffer.AsSpan(0, length));
        }
        finally
        {
            Buffers.Return(buffer);
        }
    }
}

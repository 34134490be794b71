using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;

namespace SwarmOrleans.Contracts;

/// <summary>The unencrypted start of a backup file: magic, length, header, and a hash of the three.</summary>
public static class BackupHeaders
{
    private const int MaxHeaderLength = 1 << 16;

    private static ReadOnlySpan<byte> Magic => "SWOBACK1"u8;

    /// <summary>The bytes that start the file.</summary>
    public static byte[] Encode(BackupHeader header)
    {
        var content = header.ToByteArray();
        var bytes = new byte[Magic.Length + sizeof(int) + content.Length + SHA256.HashSizeInBytes];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(Magic.Length), content.Length);
        content.CopyTo(bytes.AsSpan(Magic.Length + sizeof(int)));
        SHA256.HashData(bytes.AsSpan(0, bytes.Length - SHA256.HashSizeInBytes), bytes.AsSpan(bytes.Length - SHA256.HashSizeInBytes));
        return bytes;
    }

    /// <summary>Reads the header, and returns it with the number of bytes read.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or is not a backup.</exception>
    public static async Task<(BackupHeader Header, long Length)> ReadAsync(Stream source, CancellationToken cancellationToken)
    {
        var start = new byte[Magic.Length + sizeof(int)];
        if (await source.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken) < start.Length || !start.AsSpan().StartsWith(Magic))
        {
            throw new InvalidDataException("not a backup of a cluster");
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(start.AsSpan(Magic.Length));
        if (length is > 0 and <= MaxHeaderLength)
        {
            var rest = new byte[length + SHA256.HashSizeInBytes];
            if (await source.ReadAtLeastAsync(rest, rest.Length, throwOnEndOfStream: false, cancellationToken) == rest.Length
                && SHA256.HashData([.. start, .. rest.AsSpan(0, length)]).AsSpan().SequenceEqual(rest.AsSpan(length)))
            {
                return (BackupHeader.Parser.ParseFrom(rest, 0, length), start.Length + rest.Length);
            }
        }

        throw new InvalidDataException($"the backup is damaged at offset {Magic.Length}: its header does not match its checksum");
    }
}

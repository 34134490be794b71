using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using Google.Protobuf;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Where a position of the WAL is in a server's segments.</summary>
internal sealed class WalLayout
{
    private const int NameLength = 24;
    private const int ChunkBytes = 64 << 10;

    private readonly uint _timeline;

    public WalLayout(PostgresServer server)
    {
        var isValid = BitOperations.IsPow2(server.PageBytes) && server.PageBytes is >= 128 and <= ChunkBytes
            && BitOperations.IsPow2(server.SegmentBytes) && server.SegmentBytes >= server.PageBytes;
        if (!isValid)
        {
            throw new BackupException("the sizes of the server's WAL pages and segments are invalid");
        }

        _timeline = server.Timeline;
        PageBytes = server.PageBytes;
        SegmentBytes = server.SegmentBytes;
        AbandonFlag = server.Major >= 19 ? 4 : 8;
    }

    /// <summary>The page flag XLP_FIRST_IS_OVERWRITE_CONTRECORD.</summary>
    public int AbandonFlag { get; }

    public ulong PageBytes { get; }

    public ulong SegmentBytes { get; }

    public static bool IsSegmentName(string name) => name.Length == NameLength && name.All(char.IsAsciiHexDigitUpper);

    public static string Format(ulong position) => $"{position >> 32:X}/{(uint)position:X}";

    /// <summary>Reads PostgreSQL's notation, such as 0/16B3748.</summary>
    public static ulong Parse(string text)
    {
        if (text.Split('/') is not [var high, var low]
            || !uint.TryParse(high, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var upper)
            || !uint.TryParse(low, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var lower))
        {
            throw new BackupException("the server has not told a position of its WAL", isTransient: true);
        }

        return ((ulong)upper << 32) | lower;
    }

    public ulong SegmentOf(ulong position) => position - (position % SegmentBytes);

    public long OffsetOf(ulong position) => (long)(position % SegmentBytes);

    public string NameOf(ulong position) => NameOf(position, _timeline);

    public string NameOf(ulong position, uint timeline) =>
        $"{timeline:X8}{position >> 32:X8}{(uint)position / SegmentBytes:X8}";

    public ulong StartOf(string name) =>
        (Convert.ToUInt64(name[8..16], 16) << 32) + (Convert.ToUInt64(name[16..], 16) * SegmentBytes);

    public void Copy(ISegments source, ISegments target, ulong start, ulong end)
    {
        Span<byte> buffer = stackalloc byte[ChunkBytes];
        foreach (var (name, offset, length) in ChunksOf(start, end))
        {
            source.Read(name, offset, buffer[..length]);
            target.Write(name, offset, buffer[..length]);
        }
    }

    public bool AreEqual(ISegments first, ISegments second, ulong start, ulong end)
    {
        var one = new byte[ChunkBytes];
        var other = new byte[ChunkBytes];
        foreach (var (name, offset, length) in ChunksOf(start, end))
        {
            first.Read(name, offset, one.AsSpan(0, length));
            second.Read(name, offset, other.AsSpan(0, length));
            if (!one.AsSpan(0, length).SequenceEqual(other.AsSpan(0, length)))
            {
                return false;
            }
        }

        return true;
    }

    public ByteString DigestOf(ISegments segments, ulong start, ulong end)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[ChunkBytes];
        foreach (var (name, offset, length) in ChunksOf(start, end))
        {
            segments.Read(name, offset, buffer.AsSpan(0, length));
            hash.AppendData(buffer, 0, length);
        }

        return ByteString.CopyFrom(hash.GetHashAndReset());
    }

    private IEnumerable<(string Name, long Offset, int Length)> ChunksOf(ulong start, ulong end)
    {
        while (start < end)
        {
            var length = Math.Min(ChunkBytes, Math.Min(end, SegmentOf(start) + SegmentBytes) - start);
            yield return (NameOf(start), OffsetOf(start), (int)length);
            start += length;
        }
    }
}

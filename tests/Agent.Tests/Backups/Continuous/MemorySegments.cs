using SwarmOrleans.Agent.Backups;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>Segments that lose unflushed writes in a power cut. A write replaces its file's array.</summary>
internal sealed class MemorySegments : ISegments
{
    private static readonly byte[] Zeros = new byte[WalFormat.SegmentBytes];

    private readonly Dictionary<string, byte[]?> _flushed = [];

    public Dictionary<string, byte[]> Files { get; init; } = [];

    public Action? BeforeChange { get; set; }

    public List<string> Names() => [.. Files.Keys];

    public void Read(string name, long offset, Span<byte> buffer) =>
        Files.GetValueOrDefault(name, Zeros).AsSpan((int)offset, buffer.Length).CopyTo(buffer);

    public void Write(string name, long offset, ReadOnlySpan<byte> data)
    {
        BeforeChange?.Invoke();
        _flushed.TryAdd(name, Files.GetValueOrDefault(name));
        Files[name] = [.. Files.GetValueOrDefault(name, Zeros)];
        data.CopyTo(Files[name].AsSpan((int)offset));
    }

    public void Flush()
    {
        BeforeChange?.Invoke();
        _flushed.Clear();
    }

    public void Delete(string name)
    {
        BeforeChange?.Invoke();
        Files.Remove(name);
    }

    public void LosePower()
    {
        foreach (var (name, content) in _flushed)
        {
            Files.Remove(name);
            if (content is not null)
            {
                Files[name] = content;
            }
        }

        _flushed.Clear();
    }

    /// <summary>Writes the part of a record that lies between two positions.</summary>
    public void Put(WrittenRecord record, uint timeline = 1, ulong from = 0, ulong until = ulong.MaxValue)
    {
        foreach (var (at, bytes) in PartsOf(record, from, until))
        {
            Write(WalFormat.NameOf(timeline, at), (long)(at % WalFormat.SegmentBytes), bytes.Span);
        }
    }

    /// <summary>Whether they have a record between them.</summary>
    public static bool Have(IEnumerable<MemorySegments> places, WrittenRecord record, uint timeline = 1)
    {
        return PartsOf(record, 0, ulong.MaxValue).All(part => HavePart(part.At, part.Bytes));

        bool HavePart(ulong at, ReadOnlyMemory<byte> bytes)
        {
            var name = WalFormat.NameOf(timeline, at);
            return places.Any(place => place.Files.TryGetValue(name, out var file)
                && file.AsSpan((int)(at % WalFormat.SegmentBytes)).StartsWith(bytes.Span));
        }
    }

    private static IEnumerable<(ulong At, ReadOnlyMemory<byte> Bytes)> PartsOf(
        WrittenRecord record, ulong from, ulong until)
    {
        until = Math.Min(until, record.End);
        for (var at = Math.Max(from, record.From); at < until;)
        {
            var end = Math.Min(until, WalFormat.SegmentOf(at) + WalFormat.SegmentBytes);
            yield return (at, record.Bytes.AsMemory((int)(at - record.From), (int)(end - at)));
            at = end;
        }
    }
}

using System.Text.Json;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Follows the file of the <see cref="DaemonConfig"/>. Its first line is the whole configuration, and each further line
/// a list of <see cref="DnsChange"/>.
/// </summary>
/// <param name="path">The current configuration.</param>
/// <param name="bootPath">Used while <paramref name="path"/> does not exist.</param>
/// <param name="log">Receives errors.</param>
internal sealed class DaemonConfigReader(string path, string bootPath, Action<string> log)
{
    private const byte LineEnd = (byte)'\n';

    // Enough to include the generation.
    private const int HeadLength = 64;

    private Loaded _loaded = new(new DaemonConfig(), [], 0);

    /// <summary>The newest configuration that could be read. It is immutable.</summary>
    public DaemonConfig Read()
    {
        var loaded = Volatile.Read(ref _loaded);
        var file = new FileInfo(path) is { Exists: true } current ? current : new FileInfo(bootPath);
        if (!file.Exists || (file.LastWriteTimeUtc == loaded.Written && file.Length == loaded.Length))
        {
            return loaded.Config;
        }

        try
        {
            loaded = Load(file.FullName, loaded);
        }
        catch (Exception e) when (e is IOException or JsonException)
        {
            log($"cannot read {file.FullName}: {e.Message}");
        }

        Volatile.Write(ref _loaded, loaded with { Written = file.LastWriteTimeUtc, Length = file.Length });
        return loaded.Config;
    }

    private static Loaded Load(string file, Loaded loaded)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        var length = stream.Length;
        var head = ReadRange(stream, 0, Math.Min(length, HeadLength));
        var isSameFile = loaded.Config.Generation.Length > 0 && head.AsSpan().SequenceEqual(loaded.Head);
        if (isSameFile && length >= loaded.Position)
        {
            return WithChanges(loaded, ReadRange(stream, loaded.Position, length));
        }

        ReadOnlySpan<byte> content = ReadRange(stream, 0, length);
        var end = content.Contains(LineEnd) ? content.IndexOf(LineEnd) + 1 : content.Length;
        var config = JsonSerializer.Deserialize(content[..end], DaemonJson.Default.DaemonConfig) ?? loaded.Config;
        return WithChanges(new Loaded(config, head, end), content[end..]);
    }

    // The agent may still be writing a last line that has no end.
    private static Loaded WithChanges(Loaded loaded, ReadOnlySpan<byte> lines)
    {
        while (lines.Contains(LineEnd))
        {
            var end = lines.IndexOf(LineEnd) + 1;
            var changes = JsonSerializer.Deserialize(lines[..end], DaemonJson.Default.ListDnsChange) ?? [];
            loaded = loaded with { Config = loaded.Config.With(changes), Position = loaded.Position + end };
            lines = lines[end..];
        }

        return loaded;
    }

    private static byte[] ReadRange(FileStream stream, long begin, long end)
    {
        var bytes = new byte[end - begin];
        stream.Position = begin;
        stream.ReadExactly(bytes);
        return bytes;
    }

    // Config is the content of the file that begins with Head, up to Position.
    private sealed record Loaded(DaemonConfig Config, byte[] Head, long Position)
    {
        public DateTime Written { get; init; }

        public long Length { get; init; }
    }
}

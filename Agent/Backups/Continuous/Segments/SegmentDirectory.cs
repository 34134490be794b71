using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Segments on a disk. A container may write them, so only regular files are read.</summary>
internal sealed class SegmentDirectory(string path) : ISegments, IDisposable
{
    public const string PartialSuffix = ".partial";

    private readonly Dictionary<string, SafeFileHandle> _written = [];
    private SafeFileHandle? _open;
    private string _openName = "";

    public List<string> Names() => Directory.Exists(path)
        ? [.. new DirectoryInfo(path).EnumerateFiles().Select(file => file.Name).Where(WalLayout.IsSegmentName)]
        : [];

    public void Read(string name, long offset, Span<byte> buffer)
    {
        if (_open is null || _openName != name)
        {
            // In this order, a rename in between does not hide it.
            _open?.Dispose();
            _open = Open(name + PartialSuffix) ?? Open(name);
            _openName = name;
        }

        var count = _open is null ? 0 : RandomAccess.Read(_open, buffer, offset);
        buffer[count..].Clear();
    }

    public void Write(string name, long offset, ReadOnlySpan<byte> data)
    {
        if (!_written.TryGetValue(name, out var file))
        {
            file = File.OpenHandle(Path.Combine(path, name), FileMode.OpenOrCreate, FileAccess.Write);
            _written.Add(name, file);
        }

        RandomAccess.Write(file, data, offset);
    }

    public void Flush()
    {
        foreach (var file in _written.Values)
        {
            RandomAccess.FlushToDisk(file);
        }

        DurableFile.FlushDirectory(path);
        Dispose();
    }

    public void Delete(string name) => File.Delete(Path.Combine(path, name));

    /// <summary>Closes the files. The next call opens them again.</summary>
    public void Dispose()
    {
        foreach (var file in _written.Values)
        {
            file.Dispose();
        }

        _written.Clear();
        _open?.Dispose();
        _open = null;
    }

    private SafeFileHandle? Open(string name)
    {
        if (!Directory.Exists(path))
        {
            return null;
        }

        using var directory = Entry.OpenRoot(path);
        using var entry = directory.Find(Entry.NameOf(name));
        return entry?.Status.Kind == FileKind.Regular ? entry.OpenContent() : null;
    }
}

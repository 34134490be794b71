using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Changes the access log's file, in turns with a proxy that this one replaces or is replaced by. Calls block, and
/// come one at a time.
/// </summary>
internal sealed class AccessLogFile : IDisposable
{
    private readonly SafeFileHandle _file;
    private readonly AccessLogRing _ring;
    private readonly TimeProvider _time;
    private readonly byte[] _buffer;

    public AccessLogFile(string path, int capacity, TimeProvider time)
    {
        _file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        File.SetUnixFileMode(_file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        _ring = new AccessLogRing(_file, capacity);
        _time = time;
        _buffer = new byte[_ring.MaxWriteBytes];
    }

    public SafeFileHandle Handle => _file;

    /// <summary>Turning the log off clears it, and also binds a predecessor, which gets no more settings.</summary>
    public void SetOff(bool isOff)
    {
        using var turn = FileLock.Take(_file);
        if (AccessLogHeader.ReadFrom(_file)?.IsOff != isOff)
        {
            Clear(isOff);
        }
    }

    /// <summary>Adds as many of the entries as fit into one write, and returns their number.</summary>
    public int Append(ReadOnlySpan<AccessEntry> entries)
    {
        using var turn = FileLock.Take(_file);
        var header = ReadHeader();
        if (header.IsOff)
        {
            return entries.Length;
        }

        var count = 0;
        var length = 0;
        while (count < entries.Length && _buffer.Length - length >= AccessLogFormat.MaxLineBytes)
        {
            length += AccessLine.Format(entries[count], header.Generation, header.End + length, _buffer.AsSpan(length));
            count++;
        }

        _ring.Write(header.End, _buffer.AsSpan(0, length));
        (header with { End = header.End + length }).WriteTo(_file);
        return count;
    }

    /// <summary>It overwrites the header in place, which works on a full disk.</summary>
    public void AddDropped(long count)
    {
        using var turn = FileLock.Take(_file);
        var header = ReadHeader();
        var counted = header with
        {
            Dropped = _ring.DroppedOf(header) + count,
            DroppedAtOffset = header.End,
            DroppedAtTime = _time.GetUtcNow().ToUnixTimeSeconds(),
        };
        counted.WriteTo(_file);
    }

    public void Dispose() => _file.Dispose();

    // A file that someone has truncated begins again.
    private AccessLogHeader ReadHeader() => AccessLogHeader.ReadFrom(_file) ?? Clear(isOff: false);

    private AccessLogHeader Clear(bool isOff)
    {
        var header = new AccessLogHeader { Generation = _time.GetUtcNow().UtcTicks, IsOff = isOff };
        RandomAccess.SetLength(_file, AccessLogHeader.Bytes);
        header.WriteTo(_file);
        return header;
    }
}

using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>One file of the journal, of a length that is fixed when it is made: appending then changes no metadata, and a flush is one write.</summary>
internal sealed partial class JournalFile : IDisposable
{
    /// <summary>Length of a file, unless one write needs more.</summary>
    public const int DefaultLength = 16 << 20;

    private const string Extension = ".journal";

    private readonly SafeFileHandle _handle;
    private readonly long _length;
    private long _end;

    private JournalFile(string path, SafeFileHandle handle, long length)
    {
        (Path, _handle, _length) = (path, handle, length);
    }

    public string Path { get; }

    /// <summary>Highest index of an entry in it.</summary>
    public long LastIndex { get; set; }

    /// <summary>Files of a directory, the oldest first.</summary>
    public static List<string> List(string directory) =>
        [.. Directory.EnumerateFiles(directory, "*" + Extension).OrderBy(NumberOf)];

    /// <summary>Makes file number <paramref name="number"/>, filled with zeros that are on the disk.</summary>
    public static JournalFile Create(string directory, long number, long length)
    {
        var path = PathOf(directory, number);
        var handle = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.Read, FileOptions.None, length);
        try
        {
            var zeros = new byte[1 << 20];
            for (var at = 0L; at < length; at += zeros.Length)
            {
                RandomAccess.Write(handle, zeros.AsSpan(0, (int)Math.Min(zeros.Length, length - at)), at);
            }

            RandomAccess.FlushToDisk(handle);
            DurableFile.FlushDirectory(directory);
            return new JournalFile(path, handle, length);
        }
        catch
        {
            // It would take the room that others wait for.
            handle.Dispose();
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Makes file number <paramref name="number"/> of the reserve; null if that is used up.</summary>
    public static JournalFile? TakeFrom(JournalReserve reserve, string directory, long number)
    {
        var path = PathOf(directory, number);
        if (!reserve.TryMoveTo(path))
        {
            return null;
        }

        var handle = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.Read);
        return new JournalFile(path, handle, JournalReserve.FileLength);
    }

    /// <summary>Opens a file that holds only zeros from <paramref name="end"/> on, to append there.</summary>
    public static JournalFile Continue(string path, long end, long lastIndex)
    {
        var handle = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.Read);

        // A process that was killed may have written more than it has flushed.
        RandomAccess.FlushToDisk(handle);
        return new JournalFile(path, handle, RandomAccess.GetLength(handle)) { _end = end, LastIndex = lastIndex };
    }

    public static long NumberOf(string path) =>
        long.TryParse(System.IO.Path.GetFileNameWithoutExtension(path), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Cuts a file after its last whole record.</summary>
    public static void Truncate(string path, long length)
    {
        using var handle = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        RandomAccess.SetLength(handle, length);
        RandomAccess.FlushToDisk(handle);
    }

    public bool Fits(int bytes) => _end + bytes <= _length;

    /// <summary>Writes at the end and returns when the bytes are on stable storage.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        RandomAccess.Write(_handle, bytes, _end);
        Flush();
        _end += bytes.Length;
    }

    public void Dispose() => _handle.Dispose();

    private static string PathOf(string directory, long number) =>
        System.IO.Path.Combine(directory, number.ToString("D10", CultureInfo.InvariantCulture) + Extension);

    private void Flush()
    {
        // The runtime's own flush also writes the time of the last change, which costs a second write.
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(_handle);
        }
        else if (SyncData(_handle) != 0)
        {
            throw new IOException($"{Path}: fdatasync failed with error {Marshal.GetLastPInvokeError()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle handle);
}

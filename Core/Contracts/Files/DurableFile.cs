using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Contracts;

/// <summary>Writes files atomically and durably.</summary>
public static partial class DurableFile
{
    /// <summary>Puts <paramref name="content"/> on the disk under a name of its own and then in the place of <paramref name="path"/>.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        Write(TemporaryOf(path), content, mode);
        Move(TemporaryOf(path), path);
    }

    /// <summary>The name under which what comes next to <paramref name="path"/> is written.</summary>
    public static string TemporaryOf(string path) => Path.Combine(Path.GetDirectoryName(path)!, "." + Path.GetFileName(path));

    /// <summary>Writes a file and returns when its content is on the disk.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        // One that is there keeps its mode.
        File.Delete(path);
        using var stream = new FileStream(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode });
        stream.Write(content);
        stream.Flush(flushToDisk: true);
    }

    /// <summary>Renames a file and returns when its new name is on the disk.</summary>
    public static void Move(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        FlushDirectory(Path.GetDirectoryName(to)!);
    }

    /// <summary>Returns when new, renamed and removed names in a directory are on the disk.</summary>
    public static void FlushDirectory(string directory)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        // The runtime opens no directories.
        using var handle = new SafeFileHandle(Open(directory, DirectoryFlag.Of(RuntimeInformation.ProcessArchitecture)), ownsHandle: true);
        if (handle.IsInvalid || Sync(handle) != 0)
        {
            throw new IOException($"{directory}: fsync failed with errno {Marshal.GetLastPInvokeError()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle handle);
}

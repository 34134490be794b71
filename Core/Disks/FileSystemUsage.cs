using System.Runtime.InteropServices;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Disks;

/// <summary>The room on one file system. As for df, blocks reserved for root are neither used nor free.</summary>
public sealed partial record FileSystemUsage(
    ulong Device, long FreeBytes, long TotalBytes, long FreeInodes, long TotalInodes)
{
    /// <summary>Null if the path does not exist, or on another system than 64-bit Linux.</summary>
    public static FileSystemUsage? Of(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return null;
        }

        if (FileStatus.Of(path) is not { } file || StatVfs(path, out var counts) != 0)
        {
            return null;
        }

        var usable = counts.Blocks - counts.FreeBlocks + counts.AvailableBlocks;
        return new FileSystemUsage(
            file.Device,
            counts.AvailableBlocks * counts.BlockSize,
            usable * counts.BlockSize,
            counts.FreeInodes,
            counts.Inodes);
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVfs(string path, out Counts counts);

    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private readonly struct Counts
    {
        [field: FieldOffset(8)]
        public long BlockSize { get; }

        [field: FieldOffset(16)]
        public long Blocks { get; }

        [field: FieldOffset(24)]
        public long FreeBlocks { get; }

        [field: FieldOffset(32)]
        public long AvailableBlocks { get; }

        [field: FieldOffset(40)]
        public long Inodes { get; }

        [field: FieldOffset(48)]
        public long FreeInodes { get; }
    }
}

using System.Runtime.InteropServices;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>The fields of Linux's <c>struct statx</c> that .NET does not expose.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal partial struct FileStatus
{
    private const int AtFdCwd = -100;
    private const uint BasicStats = 0x7ff;

    [FieldOffset(24)]
    public uint Group;

    [FieldOffset(32)]
    public ulong Inode;

    [FieldOffset(136)]
    public ulong Device;

    /// <summary>Null if the file does not exist or is not accessible.</summary>
    public static FileStatus? Of(string path) => Statx(AtFdCwd, path, 0, BasicStats, out var status) == 0 ? status : null;

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out FileStatus status);
}

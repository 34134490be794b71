using System.Runtime.InteropServices;

namespace SwarmOrleans.Agent.Linux;

/// <summary>The type bits of a file's mode.</summary>
internal enum FileKind
{
    Directory = 0x4000,
    Regular = 0x8000,
    SymbolicLink = 0xA000,
    Socket = 0xC000,
}

/// <summary>The kernel's <c>struct statx</c>, which is the same on every architecture.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct FileStatus
{
    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint User;

    [FieldOffset(24)]
    public readonly uint Group;

    [FieldOffset(28)]
    public readonly ushort Mode;

    [FieldOffset(32)]
    public readonly ulong Inode;

    [FieldOffset(40)]
    public readonly long Size;

    [FieldOffset(48)]
    public readonly long Sectors;

    [FieldOffset(80)]
    public readonly long BirthSeconds;

    [FieldOffset(88)]
    public readonly uint BirthNanoseconds;

    [FieldOffset(96)]
    public readonly long ChangedSeconds;

    [FieldOffset(104)]
    public readonly uint ChangedNanoseconds;

    [FieldOffset(112)]
    public readonly long ModifiedSeconds;

    [FieldOffset(120)]
    public readonly uint ModifiedNanoseconds;

    [FieldOffset(128)]
    public readonly uint Major;

    [FieldOffset(132)]
    public readonly uint Minor;

    [FieldOffset(136)]
    public readonly ulong FileSystem;

    /// <summary>In Unix microseconds; 0 if the file system does not record it.</summary>
    public long BornAt => Microseconds(BirthSeconds, BirthNanoseconds);

    /// <summary>In Unix microseconds. Unlike the time of the last modification, no program can set it.</summary>
    public long ChangedAt => Microseconds(ChangedSeconds, ChangedNanoseconds);

    /// <summary>In Unix microseconds.</summary>
    public long ModifiedAt => Microseconds(ModifiedSeconds, ModifiedNanoseconds);

    public FileKind Kind => (FileKind)(Mode & 0xF000);

    public uint Permissions => Mode & 0xFFFu;

    public bool IsSparse => Sectors * 512 < Size;

    /// <summary>A device's number as the system call mknodat takes it.</summary>
    public uint Device => (Minor & 0xFF) | (Major << 8) | ((Minor & ~0xFFu) << 12);

    private static long Microseconds(long seconds, uint nanoseconds) => (seconds * 1_000_000) + (nanoseconds / 1000);
}

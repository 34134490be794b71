using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Agent.Linux;

/// <summary>The C library's calls for <see cref="Entry"/>. Names are bytes that end with a zero.</summary>
internal static partial class Syscalls
{
    public const int NoEntry = 2;
    public const int NoMoreData = 6;
    public const int Exists = 17;
    public const int NotSupported = 95;

    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    public static bool AreKnown => IsArm || RuntimeInformation.ProcessArchitecture == Architecture.X64;

    public static int OpenNoFollow => IsArm ? 0x8000 : 0x20000;

    public static int LastError => Marshal.GetLastPInvokeError();

    public static long Check(long result, string action)
    {
        if (result < 0)
        {
            var error = LastError;
            throw new IOException($"cannot {action}: {Marshal.GetPInvokeErrorMessage(error)}", error);
        }

        return result;
    }

    // Older C libraries have no functions for these three.
    public static long Statx(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags, out FileStatus status) =>
        Syscall(IsArm ? 291 : 332, directory, name, flags, 0xFFF, out status);

    public static long GetEntries(SafeFileHandle directory, Span<byte> buffer) =>
        Syscall(IsArm ? 61 : 217, directory, buffer, buffer.Length);

    public static long MakeNode(SafeFileHandle directory, ReadOnlySpan<byte> name, uint mode, uint device) =>
        Syscall(IsArm ? 33 : 259, directory, name, mode, device);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    public static partial int Open(ReadOnlySpan<byte> path, int flags);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true)]
    public static partial int OpenAt(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    public static partial int MakeDirectory(SafeFileHandle directory, ReadOnlySpan<byte> name, uint mode);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    public static partial int Unlink(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "linkat", SetLastError = true)]
    public static partial int Link(
        SafeFileHandle from, ReadOnlySpan<byte> path, SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true)]
    public static partial int Rename(
        SafeFileHandle from, ReadOnlySpan<byte> name, SafeFileHandle directory, ReadOnlySpan<byte> newName, uint flags);

    [LibraryImport("libc", EntryPoint = "symlinkat", SetLastError = true)]
    public static partial int Symlink(ReadOnlySpan<byte> target, SafeFileHandle directory, ReadOnlySpan<byte> name);

    [LibraryImport("libc", EntryPoint = "readlinkat", SetLastError = true)]
    public static partial long ReadLink(SafeFileHandle link, ReadOnlySpan<byte> name, Span<byte> buffer, long size);

    [LibraryImport("libc", EntryPoint = "fchownat", SetLastError = true)]
    public static partial int Chown(SafeFileHandle file, ReadOnlySpan<byte> name, uint user, uint group, int flags);

    [LibraryImport("libc", EntryPoint = "chmod", SetLastError = true)]
    public static partial int Chmod(ReadOnlySpan<byte> path, uint mode);

    [LibraryImport("libc", EntryPoint = "utimensat", SetLastError = true)]
    public static partial int SetTimes(int directory, ReadOnlySpan<byte> path, ReadOnlySpan<long> times, int flags);

    [LibraryImport("libc", EntryPoint = "listxattr", SetLastError = true)]
    public static partial long ListAttributes(ReadOnlySpan<byte> path, Span<byte> names, long size);

    [LibraryImport("libc", EntryPoint = "getxattr", SetLastError = true)]
    public static partial long GetAttribute(
        ReadOnlySpan<byte> path, ReadOnlySpan<byte> name, Span<byte> value, long size);

    [LibraryImport("libc", EntryPoint = "setxattr", SetLastError = true)]
    public static partial int SetAttribute(
        ReadOnlySpan<byte> path, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, long size, int flags);

    [LibraryImport("libc", EntryPoint = "removexattr", SetLastError = true)]
    public static partial int RemoveAttribute(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name);

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(SafeFileHandle file, long offset, int whence);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    public static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlDescriptor(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    public static partial int Control(SafeFileHandle file, long request, SafeFileHandle argument);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Syscall(
        long number, SafeFileHandle directory, ReadOnlySpan<byte> name, long flags, long mask, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Syscall(long number, SafeFileHandle directory, Span<byte> buffer, long size);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Syscall(
        long number, SafeFileHandle directory, ReadOnlySpan<byte> name, long mode, long device);
}

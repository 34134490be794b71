using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Proxy;

/// <summary>An exclusive lock on a file. It is independent of the flock that .NET takes on each open file.</summary>
internal readonly partial struct FileLock : IDisposable
{
    // F_OFD_SETLKW, F_WRLCK, F_UNLCK and EINTR.
    private const int SetAndWait = 38;
    private const short Exclusive = 1;
    private const short Unlocked = 2;
    private const int Interrupted = 4;

    private readonly SafeFileHandle _file;

    private FileLock(SafeFileHandle file) => _file = file;

    /// <summary>Waits while another handle has the lock.</summary>
    public static FileLock Take(SafeFileHandle file)
    {
        Set(file, Exclusive);
        return new FileLock(file);
    }

    public void Dispose() => Set(_file, Unlocked);

    private static void Set(SafeFileHandle file, short type)
    {
        while (Control(file, SetAndWait, new WholeFile(type)) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw new IOException($"cannot lock the file: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, in WholeFile range);

    // struct flock, with zeros after its type.
    [StructLayout(LayoutKind.Sequential, Size = 32)]
    private readonly record struct WholeFile(short Type);
}

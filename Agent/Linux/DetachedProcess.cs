using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Agent.Linux;

/// <summary>Starts the daemons that outlive the agent.</summary>
internal static partial class DetachedProcess
{
    // O_WRONLY, O_CREAT, O_APPEND and O_CLOEXEC, which are the same on x64 and ARM64.
    private const int AppendFlags = 0x1 | 0x40 | 0x400 | 0x80000;
    private const int ReadWriteForAll = 0x1B6;

    /// <summary>The child gets a session of its own, so the terminal's Ctrl-C does not reach it.</summary>
    /// <param name="start">The program.</param>
    /// <param name="log">The file that gets its output and errors.</param>
    /// <exception cref="IOException">The log cannot be opened, or the program cannot be started.</exception>
    public static Process Start(ProcessStartInfo start, string log)
    {
        // FileMode.Append is not O_APPEND: with it, a proxy and its successor would overwrite each other's lines.
        var descriptor = Open(log, AppendFlags, ReadWriteForAll);
        if (descriptor < 0)
        {
            throw new IOException($"cannot open {log}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        using var output = new SafeFileHandle(descriptor, ownsHandle: true);
        start.StartDetached = true;
        start.WorkingDirectory = "/";
        start.StandardOutputHandle = output;
        start.StandardErrorHandle = output;
        try
        {
            return Process.Start(start)!;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new IOException($"cannot start {start.FileName}: {e.Message}", e);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int mode);
}

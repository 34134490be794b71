using System.Runtime.InteropServices;

namespace SwarmOrleans.Agent.Linux;

/// <summary>
/// A thread of another process, held with ptrace(2). Only the thread that has attached may use it, and the kernel
/// releases it when that thread ends.
/// </summary>
internal sealed partial class TracedThread
{
    private const int WriteRegister = 6;
    private const int Detach = 17;
    private const int RunToSystemCall = 24;
    private const int WriteRegisterSet = 0x4205;
    private const int Seize = 0x4206;
    private const int Interrupt = 0x4207;
    private const int MarkSystemCalls = 1;
    private const int SystemCallStop = 0x85;
    private const int AnyThreadWithoutBlocking = 0x40000001;
    private const int NoSuchProcess = 3;

    private readonly int _id;

    // Of the present stop: a signal, SystemCallStop, or an event in the higher bits. 0 while the thread runs.
    private int _stop;

    private TracedThread(int id) => _id = id;

    public bool HasExited { get; private set; }

    public bool IsRunning => !HasExited && _stop == 0;

    /// <summary>Stops a thread before its next instruction. Null if the kernel does not allow that.</summary>
    public static TracedThread? Hold(int id)
    {
        if (Trace(Seize, id, 0, MarkSystemCalls) != 0)
        {
            var isGone = Marshal.GetLastPInvokeError() == NoSuchProcess || ProcessStatus.Read(id) is null;
            return isGone ? new TracedThread(id) { HasExited = true } : null;
        }

        Trace(Interrupt, id, 0, 0);
        return new TracedThread(id);
    }

    /// <summary>Notes whether it has stopped or exited.</summary>
    public void Poll()
    {
        if (HasExited)
        {
            return;
        }

        var result = Wait(_id, out var status, AnyThreadWithoutBlocking);
        if (result != 0)
        {
            HasExited = result < 0 || (status & 0xff) != 0x7f;
            _stop = HasExited ? 0 : status >> 8;
        }
    }

    /// <summary>Takes it a step towards its next system call, which becomes exit_group(2). It gets no signal.</summary>
    public void StepToExit(int status)
    {
        if (_stop == 0)
        {
            return;
        }

        if (_stop == SystemCallStop)
        {
            ReplaceCallWithExit(status);
        }

        Trace(RunToSystemCall, _id, 0, 0);
        _stop = 0;
    }

    /// <summary>Lets a stopped thread go on, with the signal that it was about to get.</summary>
    public void Release() => Trace(Detach, _id, 0, _stop < SystemCallStop ? _stop : 0);

    [LibraryImport("libc", EntryPoint = "ptrace", SetLastError = true)]
    private static partial nint Trace(int request, int thread, nint address, nint data);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static partial int Wait(int thread, out int status, int options);

    private void ReplaceCallWithExit(int status)
    {
        if (RuntimeInformation.ProcessArchitecture == Architecture.Arm64)
        {
            const int GeneralRegisters = 1;
            const int CallNumber = 0x404;
            const int ExitGroup = 94;
            WriteFirstRegister(GeneralRegisters, (long)status);
            WriteFirstRegister(CallNumber, ExitGroup);
        }
        else
        {
            const int Rdi = 14 * sizeof(long);
            const int OriginalRax = 15 * sizeof(long);
            const int ExitGroup = 231;
            Trace(WriteRegister, _id, Rdi, status);
            Trace(WriteRegister, _id, OriginalRax, ExitGroup);
        }
    }

    private unsafe void WriteFirstRegister<T>(int set, T value)
        where T : unmanaged
    {
        var vector = stackalloc nint[] { (nint)(&value), sizeof(T) };
        Trace(WriteRegisterSet, _id, set, (nint)vector);
    }
}

using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Proxy;

/// <summary>Passes a pair of file descriptors over a unix socket, which .NET cannot do. For 64-bit Linux.</summary>
internal static unsafe partial class Descriptors
{
    private const int SocketLevel = 1;
    private const int Rights = 1;
    private const int DoNotWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int CloseOnExec = 0x40000000;
    private const int DuplicateCloseOnExec = 1030;

    /// <exception cref="SocketException">The process has too many open files.</exception>
    public static SafeFileHandle Duplicate(SafeHandle handle)
    {
        var copy = Control((int)handle.DangerousGetHandle(), DuplicateCloseOnExec, 0);
        if (copy < 0)
        {
            throw new SocketException((int)SocketError.TooManyOpenSockets);
        }

        return new SafeFileHandle(copy, ownsHandle: true);
    }

    /// <summary>False if the peer has left.</summary>
    public static bool TrySend(Socket channel, SafeHandle first, SafeHandle second)
    {
        var pair = new Pair
        {
            Length = (nuint)sizeof(Pair),
            Level = SocketLevel,
            Type = Rights,
            First = (int)first.DangerousGetHandle(),
            Second = (int)second.DangerousGetHandle(),
        };
        byte data = 0;
        var vector = new Vector { Start = &data, Length = 1 };
        var message = MessageOf(&vector, &pair);
        return SendMessage(channel.SafeHandle, &message, DoNotWait | NoSignal) == 1;
    }

    /// <summary>Null unless a pair has arrived.</summary>
    public static (SafeFileHandle First, SafeFileHandle Second)? TryReceive(Socket channel)
    {
        var pair = default(Pair);
        byte data = 0;
        var vector = new Vector { Start = &data, Length = 1 };
        var message = MessageOf(&vector, &pair);
        var hasData = ReceiveMessage(channel.SafeHandle, &message, DoNotWait | CloseOnExec) == 1;
        if (!hasData || pair is not { Level: SocketLevel, Type: Rights } || pair.Length != (nuint)sizeof(Pair))
        {
            return null;
        }

        return (new SafeFileHandle(pair.First, ownsHandle: true), new SafeFileHandle(pair.Second, ownsHandle: true));
    }

    private static Message MessageOf(Vector* vector, Pair* pair) =>
        new() { Vectors = vector, VectorCount = 1, Control = pair, ControlLength = (nuint)sizeof(Pair) };

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, nint argument);

    [LibraryImport("libc", EntryPoint = "sendmsg")]
    private static partial nint SendMessage(SafeHandle socket, Message* message, int flags);

    [LibraryImport("libc", EntryPoint = "recvmsg")]
    private static partial nint ReceiveMessage(SafeHandle socket, Message* message, int flags);

    // struct iovec
    [StructLayout(LayoutKind.Sequential)]
    private struct Vector
    {
        public byte* Start;
        public nuint Length;
    }

    // struct cmsghdr and its data
    [StructLayout(LayoutKind.Sequential)]
    private struct Pair
    {
        public nuint Length;
        public int Level;
        public int Type;
        public int First;
        public int Second;
    }

    // struct msghdr
    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public void* Name;
        public uint NameLength;
        public Vector* Vectors;
        public nuint VectorCount;
        public Pair* Control;
        public nuint ControlLength;
        public int Flags;
    }
}

using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Agent.Networks;

/// <summary>An open network namespace. The handle, and every socket created through it, keeps the namespace alive.</summary>
internal sealed partial class NetworkNamespace : IDisposable
{
    private const int CloneNewNet = 0x40000000, CloseOnExec = 0x80000, Inet = 2, FreeBind = 15;
    private const nuint GetNamespaceType = 0xb703;

    private readonly SafeFileHandle _handle;

    private NetworkNamespace(SafeFileHandle handle) => _handle = handle;

    /// <summary>The namespace of this process.</summary>
    public static NetworkNamespace Host { get; } = Open("/proc/self/ns/net");

    /// <summary>A path by which child processes open the namespace, until it is disposed.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{_handle.DangerousGetHandle()}";

    /// <exception cref="NetworkException">There is no network namespace at the path.</exception>
    public static NetworkNamespace Open(string path) => TryOpen(path) ?? throw new NetworkException($"cannot open the network namespace {path}");

    /// <summary>Null if there is no network namespace at the path.</summary>
    public static NetworkNamespace? TryOpen(string path)
    {
        var handle = new SafeFileHandle(OpenFile(path, CloseOnExec), ownsHandle: true);
        if (!handle.IsInvalid && Control(handle, GetNamespaceType) == CloneNewNet)
        {
            return new NetworkNamespace(handle);
        }

        handle.Dispose();
        return null;
    }

    /// <summary>Creates an IPv4 socket bound to the endpoint, even if the namespace does not have that address yet.</summary>
    public Socket Bind(SocketType type, IPEndPoint endpoint, ProtocolType protocol = ProtocolType.Unspecified)
    {
        var socket = new Socket(CreateSocket(Inet, type, (int)protocol));
        try
        {
            socket.SetRawSocketOption(0, FreeBind, BitConverter.GetBytes(1));
            socket.Bind(endpoint);
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new NetworkException($"cannot bind {endpoint}: {e.Message}");
        }
    }

    /// <summary>A socket stays in the namespace in which it was created, so the calling thread enters this one for a single system call.</summary>
    public SafeSocketHandle CreateSocket(int family, SocketType type, int protocol)
    {
        var home = Host._handle;
        if (SetNamespace(_handle, CloneNewNet) != 0)
        {
            throw new NetworkException($"cannot enter a network namespace: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var (descriptor, error) = (OpenSocket(family, (int)type | CloseOnExec, protocol), Marshal.GetLastPInvokeError());
        if (SetNamespace(home, CloneNewNet) != 0)
        {
            Environment.FailFast("a thread cannot return to the host's network namespace");
        }

        return descriptor >= 0 ? new SafeSocketHandle(descriptor, ownsHandle: true) : throw new NetworkException($"cannot open a socket: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public void Dispose() => _handle.Dispose();

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeFileHandle handle, nuint request);

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle handle, int kind);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int family, int type, int protocol);
}

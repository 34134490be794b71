using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Agent.Networks;

/// <summary>An open network namespace. The handle, and every socket created through it, keeps the namespace alive.</summary>
internal sealed partial class NetworkNamespace : IDisposable
{
    private const int CloneNewNet = 0x40000000, CloseOnExec = 0x80000, Inet = 2, FreeBind = 15;
    private const int WriteOnly = 1;
    private const nuint GetNamespaceType = 0xb703;

    private readonly SafeFileHandle _handle;

    private NetworkNamespace(SafeFileHandle handle) => _handle = handle;

    /// <summary>The namespace of this process.</summary>
    public static NetworkNamespace Host { get; } = Open("/proc/self/ns/net");

    /// <summary>A path by which child processes open the namespace, until it is disposed.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{_handle.DangerousGetHandle()}";

    /// <summary>Whether it is the namespace of this process. It must have been opened through <c>/proc</c>.</summary>
    public bool IsHost => new FileInfo($"/proc/self/fd/{Descriptor}").LinkTarget
        == new FileInfo("/proc/self/ns/net").LinkTarget;

    /// <summary>Its file descriptor, until it is disposed.</summary>
    public int Descriptor => (int)_handle.DangerousGetHandle();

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
        var (descriptor, error) = CallInside(() => OpenSocket(family, (int)type | CloseOnExec, protocol));
        if (descriptor < 0)
        {
            throw new NetworkException($"cannot open a socket: {Marshal.GetPInvokeErrorMessage(error)}");
        }

        return new SafeSocketHandle(descriptor, ownsHandle: true);
    }

    /// <summary>Writes a file below <c>/proc/sys/net</c>, which belongs to the namespace it is opened in.</summary>
    /// <param name="name">Its path there.</param>
    /// <param name="value">Its new value.</param>
    /// <param name="isOptional">The kernel need not have it.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void SetSysctl(string name, int value, bool isOptional = false)
    {
        var path = $"/proc/sys/net/{name}";
        var (descriptor, error) = CallInside(() => OpenFile(path, WriteOnly | CloseOnExec));
        if (descriptor >= 0)
        {
            using var file = new SafeFileHandle(descriptor, ownsHandle: true);
            RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{value}\n"), fileOffset: 0);
        }
        else if (!isOptional || error != Errno.NoEntry)
        {
            throw new NetworkException($"cannot open {path}: {Marshal.GetPInvokeErrorMessage(error)}");
        }
    }

    public void Dispose() => _handle.Dispose();

    private (int Result, int Error) CallInside(Func<int> systemCall)
    {
        // Even entering the own namespace needs CAP_SYS_ADMIN.
        if (ReferenceEquals(this, Host))
        {
            return (systemCall(), Marshal.GetLastPInvokeError());
        }

        var home = Host._handle;
        if (SetNamespace(_handle, CloneNewNet) != 0)
        {
            throw new NetworkException($"cannot enter a network namespace: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var result = systemCall();
        var error = Marshal.GetLastPInvokeError();
        if (SetNamespace(home, CloneNewNet) != 0)
        {
            Environment.FailFast("a thread cannot return to the host's network namespace");
        }

        return (result, error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeFileHandle handle, nuint request);

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle handle, int kind);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int family, int type, int protocol);
}

using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>Lets this process use a host's network, without starting a program for each request.</summary>
public static partial class HostSockets
{
    private const int NetworkNamespace = 0x40000000;

    /// <summary>Creates a socket on the host.</summary>
    public static Task<Socket> CreateSocketAsync(
        this Host host, SocketType type = SocketType.Stream, AddressFamily family = AddressFamily.InterNetwork)
    {
        var path = $"/proc/{host.Namespaces.InitId}/ns/net";

        // A long-running task has a thread of its own, which ends with it.
        return Task.Factory.StartNew(
            () => CreateSocket(path, type, family),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    /// <summary>An HTTP handler that connects from the host, and knows the names of <see cref="DnsServer"/>.</summary>
    public static SocketsHttpHandler CreateHttpHandler(this Host host) => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectCallback = async (context, cancellationToken) =>
        {
            var address = IPAddress.Parse(host.Lab.Dns.Resolve(context.DnsEndPoint.Host));
            var socket = await host.CreateSocketAsync(family: address.AddressFamily);
            try
            {
                await socket.ConnectAsync(address, context.DnsEndPoint.Port, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    };

    private static Socket CreateSocket(string namespacePath, SocketType type, AddressFamily family)
    {
        // The runtime starts its socket threads on first use, and they must stay in this machine's namespace.
        new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified).Dispose();
        using var target = File.OpenHandle(namespacePath);
        if (SetNamespace(target, NetworkNamespace) != 0)
        {
            throw new LabException($"cannot enter {namespacePath}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        return new Socket(family, type, ProtocolType.Unspecified);
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle file, int type);
}

using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Proxy;

/// <summary>Opens connections to tasks.</summary>
internal static class BackendSockets
{
    private const int TcpUserTimeout = 18;
    private const int SourcePortAttempts = 16;
    private const int ProbeSeconds = ProxyLimits.DeadPeerSeconds / 3;

    private static readonly byte[] DeadPeerMilliseconds = BitConverter.GetBytes(ProxyLimits.DeadPeerSeconds * 1000);
    private static readonly SourcePorts HostSourcePorts = new(Environment.ProcessId);

    /// <exception cref="SocketException">The connection fails, times out or is cancelled.</exception>
    public static ValueTask<Socket> OpenAsync(
        IPEndPoint endpoint, bool isOverlay, TimeProvider time, CancellationToken cancellationToken) => isOverlay
        ? ConnectAsync(endpoint, source: null, time, cancellationToken)
        : ConnectToHostAsync(endpoint, time, cancellationToken);

    private static async ValueTask<Socket> ConnectToHostAsync(
        IPEndPoint endpoint, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < SourcePortAttempts; attempt++)
        {
            try
            {
                return await ConnectAsync(endpoint, HostSourcePorts, time, cancellationToken);
            }
            catch (SocketException e) when (SourcePorts.IsTaken(e))
            {
                // The next one may be free.
            }
        }

        return await ConnectAsync(endpoint, source: null, time, cancellationToken);
    }

    private static async ValueTask<Socket> ConnectAsync(
        IPEndPoint endpoint, SourcePorts? source, TimeProvider time, CancellationToken cancellationToken)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var timeout = new CancellationTokenSource(ProxyLimits.ConnectTimeout, time);
        await using var link = cancellationToken.Register(timeout.Cancel);
        try
        {
            // A node that loses power closes no connection.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpUserTimeout, DeadPeerMilliseconds);
            source?.Bind(socket);
            await socket.ConnectAsync(endpoint, timeout.Token);
            return socket;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            throw e as SocketException ?? new SocketException((int)SocketError.TimedOut);
        }
    }
}

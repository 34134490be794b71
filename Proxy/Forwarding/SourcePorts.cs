using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The source ports by which an agent recognizes our connections to a task at its node's address.</summary>
internal sealed class SourcePorts(int start)
{
    private const int Count = IPEndPoint.MaxPort + 1 - ProxyProtocol.FirstSourcePort;

    private int _turn = start;

    /// <summary>The port is not free, or has a connection to the same task.</summary>
    public static bool IsTaken(SocketException error) =>
        error.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable;

    /// <summary>Binds to the next port. Connections to different tasks can share one.</summary>
    public void Bind(Socket socket)
    {
        var port = ProxyProtocol.FirstSourcePort + (int)((uint)Interlocked.Increment(ref _turn) % Count);
        var any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        socket.Bind(new IPEndPoint(any, port));
    }
}

using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Unreliable datagrams between routers, addressed by next hop.</summary>
internal interface IPeerSocket : IDisposable
{
    /// <summary>Sends a datagram. A failure counts as packet loss.</summary>
    Task SendAsync(byte[] message, string node);

    /// <summary>The next datagram and its sender; null once the socket is closed.</summary>
    Task<(byte[] Message, string Node)?> ReceiveAsync();
}

/// <summary>A UDP port in the router. Like containers' packets, a datagram larger than the path MTU is dropped.</summary>
internal sealed class PeerSocket : IPeerSocket
{
    /// <summary>Maximum size of a datagram: one jumbo frame.</summary>
    public const int MaxMessage = 9000;

    private readonly byte[] _buffer = new byte[MaxMessage];
    private readonly Socket _socket;
    private readonly int _port;

    /// <param name="router">The router's network namespace.</param>
    /// <param name="port">The UDP port.</param>
    public PeerSocket(NetworkNamespace router, int port)
    {
        (_socket, _port) = (router.Bind(SocketType.Dgram, new IPEndPoint(IPAddress.Any, port)), port);
        _socket.DontFragment = true;
    }

    public async Task SendAsync(byte[] message, string node)
    {
        try
        {
            await _socket.SendToAsync(message, new IPEndPoint(IPAddress.Parse(node), _port));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The caller retries or times out.
        }
    }

    public async Task<(byte[] Message, string Node)?> ReceiveAsync()
    {
        while (true)
        {
            try
            {
                var received = await _socket.ReceiveFromAsync(_buffer, new IPEndPoint(IPAddress.Any, 0));
                return (_buffer[..received.ReceivedBytes], ((IPEndPoint)received.RemoteEndPoint).Address.ToString());
            }
            catch (SocketException e) when (e.SocketErrorCode != SocketError.OperationAborted)
            {
                // An ICMP error for an earlier datagram.
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return null;
            }
        }
    }

    public void Dispose() => _socket.Dispose();
}

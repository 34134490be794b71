using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Carries the requests of a <see cref="LinkProbe"/> as ICMP echo requests, so that the result does not depend on the
/// other node's agent.
/// </summary>
internal sealed class EchoPeerSocket : IPeerSocket
{
    private const ushort Identifier = 2;
    private const int MaxPacket = 128;

    private readonly byte[] _buffer = new byte[MaxPacket];
    private readonly Socket _socket;

    /// <exception cref="NetworkException">The kernel refused.</exception>
    public EchoPeerSocket(NetworkNamespace router)
    {
        _socket = IcmpEcho.OpenSocket(router);
        _socket.DontFragment = true;
    }

    public async Task SendAsync(byte[] message, string node)
    {
        try
        {
            await _socket.SendToAsync(IcmpEcho.Request(Identifier, message), new IPEndPoint(IPAddress.Parse(node), 0));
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
                var length = await _socket.ReceiveAsync(_buffer);
                if (IcmpEcho.ParseReply(_buffer.AsSpan(0, length), Identifier) is { Payload: [_, .. var rest] } reply)
                {
                    return ([LinkProbe.Reply, .. rest], reply.Source);
                }
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return null;
            }
        }
    }

    public void Dispose() => _socket.Dispose();
}

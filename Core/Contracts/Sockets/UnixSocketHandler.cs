using System.Net.Sockets;

namespace SwarmOrleans.Contracts;

/// <summary>HTTP over a unix socket.</summary>
public static class UnixSocketHandler
{
    /// <summary>What a channel goes through whose address is that of this machine, whatever name it has.</summary>
    /// <param name="path">The socket. Errors name it.</param>
    public static SocketsHttpHandler To(string path) => new()
    {
        UseProxy = false,
        EnableMultipleHttp2Connections = true,
        ConnectCallback = async (_, cancellationToken) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (SocketException e)
            {
                socket.Dispose();
                throw new IOException($"{path}: {e.Message}", e);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    };
}

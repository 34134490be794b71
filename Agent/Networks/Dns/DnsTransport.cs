using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Sends and receives DNS messages over UDP and TCP.</summary>
internal static class DnsTransport
{
    public const int Port = 53;

    /// <summary>Docker's embedded DNS server, inside each container.</summary>
    public static readonly IPEndPoint EngineResolver = new(IPAddress.Parse("127.0.0.11"), Port);

    /// <summary>True for the ways in which an exchange ends when the other side or the socket is gone.</summary>
    public static bool IsDisconnect(Exception e) => e is SocketException or IOException or OperationCanceledException or ObjectDisposedException;

    /// <summary>Sends a query and closes the socket.</summary>
    /// <returns>The response; null if there is none within the timeout.</returns>
    public static async Task<byte[]?> QueryAsync(Socket socket, IPEndPoint server, byte[] query, TimeSpan timeout, TimeProvider time)
    {
        using var owned = socket;
        using var deadline = new CancellationTokenSource(timeout, time);
        try
        {
            await socket.ConnectAsync(server, deadline.Token);
            if (socket.SocketType == SocketType.Stream)
            {
                using var stream = new NetworkStream(socket);
                await WriteAsync(stream, query, deadline.Token);
                return await ReadAsync(stream, deadline.Token);
            }

            // Peeking first saves a 64 KiB buffer for each pending query.
            await socket.SendAsync(query, deadline.Token);
            await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, deadline.Token);
            var response = new byte[socket.Available];
            await socket.ReceiveAsync(response, deadline.Token);
            return response;
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            return null;
        }
    }

    /// <summary>Reads one length-prefixed message; null at the end of the stream.</summary>
    public static async Task<byte[]?> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var length = new byte[sizeof(ushort)];
        if (await stream.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false, cancellationToken) < length.Length)
        {
            return null;
        }

        var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, cancellationToken);
        return message;
    }

    public static ValueTask WriteAsync(Stream stream, byte[] message, CancellationToken cancellationToken) =>
        stream.WriteAsync((byte[])[(byte)(message.Length >> 8), (byte)message.Length, .. message], cancellationToken);
}

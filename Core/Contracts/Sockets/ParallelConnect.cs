using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Makes .NET's parallel connection attempts awaitable. By default, .NET tries one address after another, so an IPv6
/// route that drops packets would use up the caller's time limit before IPv4 is tried.
/// </summary>
public static class ParallelConnect
{
    /// <summary>The <see cref="SocketsHttpHandler.ConnectCallback"/> of every handler that calls named hosts.</summary>
    public static async ValueTask<Stream> ConnectCallback(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new NetworkStream(await ConnectAsync(context.DnsEndPoint, cancellationToken), ownsSocket: true);
    }

    /// <summary>A connected TCP socket without Nagle's delay.</summary>
    /// <exception cref="SocketException">The name does not resolve, or no address accepts the connection.</exception>
    public static async Task<Socket> ConnectAsync(EndPoint server, CancellationToken cancellationToken)
    {
        try
        {
            return await ConnectAsync(server, ConnectAlgorithm.Parallel, cancellationToken);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.NoData or SocketError.HostNotFound)
        {
            // If a name has addresses of one family only, .NET can report the other family's failed lookup, even though
            // the server has refused the connection. The default algorithm reports the real cause.
            return await ConnectAsync(server, ConnectAlgorithm.Default, cancellationToken);
        }
    }

    private static async Task<Socket> ConnectAsync(
        EndPoint server, ConnectAlgorithm algorithm, CancellationToken cancellationToken)
    {
        var connected = new TaskCompletionSource<Socket>(TaskCreationOptions.RunContinuationsAsynchronously);
        var attempt = new SocketAsyncEventArgs { RemoteEndPoint = server };
        attempt.Completed += (_, _) => Complete();
        if (!Socket.ConnectAsync(SocketType.Stream, ProtocolType.Tcp, attempt, algorithm))
        {
            Complete();
        }

        await using var cancellation = cancellationToken.Register(Cancel);
        var socket = await connected.Task;
        socket.NoDelay = true;
        return socket;

        void Complete()
        {
            using var ended = attempt;
            if (attempt.SocketError != SocketError.Success)
            {
                connected.TrySetException(new SocketException((int)attempt.SocketError));
            }
            else if (!connected.TrySetResult(attempt.ConnectSocket!))
            {
                attempt.ConnectSocket!.Dispose();
            }
        }

        // The caller is released at once, because a name lookup that has begun cannot be cancelled on Linux.
        void Cancel()
        {
            if (connected.TrySetCanceled(cancellationToken))
            {
                Socket.CancelConnectAsync(attempt);
            }
        }
    }
}

using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Net.Client;
using SwarmOrleans.Security;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>
/// Connects with an agent's TLS settings and connect timeout. The gRPC channel is made only after the handshake: most
/// attempts of a reconnect storm fail before that, and would cost the generator more than the manager.
/// </summary>
internal static class ManagerDialer
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Null if the attempt has failed.</summary>
    public static async Task<GrpcChannel?> TryConnectAsync(string address, SecurityConfig security)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (!await SucceedsAsync(socket.ConnectAsync(IPEndPoint.Parse(address), timeout.Token).AsTask()))
        {
            socket.Dispose();
            return null;
        }

        var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = security.ClientOptions(SslApplicationProtocol.Http2);
        if (!await SucceedsAsync(tls.AuthenticateAsClientAsync(options, timeout.Token)))
        {
            await tls.DisposeAsync();
            return null;
        }

        return Open(address, new SocketsHttpHandler
        {
            ConnectCallback = (_, _) =>
                new(Interlocked.Exchange(ref tls, null) ?? throw new IOException("the connection has ended")),
            InitialHttp2StreamWindowSize = 1 << 20,
            UseProxy = false,
        });
    }

    public static GrpcChannel Open(string address, HttpMessageHandler handler) => GrpcChannel.ForAddress(
        $"https://{address}",
        new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true, MaxReceiveMessageSize = null });

    private static async Task<bool> SucceedsAsync(Task task)
    {
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompletedSuccessfully;
    }
}

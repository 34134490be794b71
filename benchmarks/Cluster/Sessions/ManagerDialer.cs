using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Net.Client;
using SwarmOrleans.Security;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>
/// Connects with one agent's TLS settings and connect timeout. Most attempts of a reconnect storm get no answer, and
/// would cost the generator more than the manager: so their ClientHello is sent again, and the gRPC channel is made
/// only after the handshake.
/// </summary>
internal sealed class ManagerDialer(SecurityConfig security)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private Handshake? _unanswered;

    /// <summary>Makes the next ClientHello ahead of time. Real agents make theirs on processors of their own.</summary>
    public void Prepare() => _unanswered ??= Begin();

    /// <summary>Null if the attempt has failed.</summary>
    public async Task<GrpcChannel?> TryConnectAsync(string address)
    {
        var handshake = _unanswered ??= Begin();
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (!await IsAnsweredAsync(socket, address, await handshake.Transport.Hello, timeout.Token))
        {
            socket.Dispose();
            return null;
        }

        _unanswered = null;
        var tls = handshake.Tls;
        handshake.Transport.Attach(new NetworkStream(socket, ownsSocket: true));
        if (!await SucceedsAsync(handshake.Completion.WaitAsync(timeout.Token)))
        {
            socket.Dispose();
            await SucceedsAsync(handshake.Completion);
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

    private static async Task<bool> IsAnsweredAsync(
        Socket socket, string address, byte[] hello, CancellationToken timeout) =>
        await SucceedsAsync(socket.ConnectAsync(IPEndPoint.Parse(address), timeout).AsTask())
        && await SucceedsAsync(socket.SendAsync(hello, timeout).AsTask())
        && await SucceedsAsync(socket.ReceiveAsync(new byte[1], SocketFlags.Peek, timeout).AsTask())
        && socket.Available > 0;

    private Handshake Begin()
    {
        var transport = new DeferredStream();
        var tls = new SslStream(transport);
        var options = security.ClientOptions(SslApplicationProtocol.Http2);
        return new Handshake(transport, tls, tls.AuthenticateAsClientAsync(options));
    }

    private sealed record Handshake(DeferredStream Transport, SslStream Tls, Task Completion);
}

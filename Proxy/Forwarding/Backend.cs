using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>
/// One task and its connection pool. The pool closes when the task has left and its last request has ended: the task's agent waits for that before it sends the
/// stop signal, and a later task may get the same address.
/// </summary>
internal sealed class Backend(string taskId, ProxyBackend spec, TimeProvider time)
{
    private const int TcpUserTimeout = 18;
    private const int SourcePortAttempts = 16;

    private static readonly TimeSpan FailurePenalty = TimeSpan.FromSeconds(5);
    private static readonly SourcePorts HostSourcePorts = new(Environment.ProcessId);

    private readonly Lazy<HttpMessageInvoker> _client = new(() => CreateClient(spec.IsOverlay, time));
    private Origin? _origin;
    private long _failedAt;

    // The route table holds one reference, and each request in flight another.
    private int _references = 1;

    public string TaskId => taskId;

    public ProxyBackend Spec => spec;

    /// <summary>It has left the route table, and its last request has ended.</summary>
    public bool IsClosed => Volatile.Read(ref _references) == 0;

    /// <summary>The value of a sticky cookie, the same on every node.</summary>
    public string Token { get; } = TokenOf(taskId);

    public HttpMessageInvoker Client => _client.Value;

    /// <summary>A connection to it failed recently.</summary>
    public bool IsFailing => _failedAt != 0 && time.GetElapsedTime(_failedAt) < FailurePenalty;

    public static string TokenOf(string id) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 12);

    public string UrlFor(uint targetPort) => (_origin is { } known && known.TargetPort == targetPort
        ? known
        : _origin = new Origin(targetPort, $"http://{new IPEndPoint(IPAddress.Parse(spec.Address), spec.PortFor(targetPort))}")).Url;

    public void MarkFailing() => _failedAt = time.GetTimestamp();

    /// <summary>False if the pool is closed.</summary>
    public bool TryAcquire()
    {
        while (Volatile.Read(ref _references) is > 0 and var count)
        {
            if (Interlocked.CompareExchange(ref _references, count + 1, count) == count)
            {
                return true;
            }
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0 && _client.IsValueCreated)
        {
            Client.Dispose();
        }
    }

    private static HttpMessageInvoker CreateClient(bool isOverlay, TimeProvider time) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        EnableMultipleHttp2Connections = true,
        PooledConnectionIdleTimeout = ProxyLimits.BackendIdleTimeout,
        InitialHttp2StreamWindowSize = ProxyLimits.StreamWindowBytes,
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,

        // The client's trace context passes unchanged.
        ActivityHeadersPropagator = null,
        ConnectCallback = (context, cancellationToken) => isOverlay
            ? ConnectAsync(context.DnsEndPoint, source: null, time, cancellationToken)
            : ConnectToHostAsync(context.DnsEndPoint, time, cancellationToken),
    });

    private static async ValueTask<Stream> ConnectToHostAsync(
        DnsEndPoint endpoint, TimeProvider time, CancellationToken cancellationToken)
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

    private static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint endpoint, SourcePorts? source, TimeProvider time, CancellationToken cancellationToken)
    {
        var address = IPAddress.Parse(endpoint.Host);
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var timeout = new CancellationTokenSource(ProxyLimits.ConnectTimeout, time);
        await using var link = cancellationToken.Register(timeout.Cancel);
        try
        {
            // A node that loses power closes no connection.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProxyLimits.DeadPeerSeconds / 3);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProxyLimits.DeadPeerSeconds / 3);
            socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpUserTimeout, BitConverter.GetBytes(ProxyLimits.DeadPeerSeconds * 1000));
            source?.Bind(socket);
            await socket.ConnectAsync(address, endpoint.Port, timeout.Token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            throw e as SocketException ?? new SocketException((int)SocketError.TimedOut);
        }
    }

    private sealed record Origin(uint TargetPort, string Url);
}

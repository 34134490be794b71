using System.Collections.Concurrent;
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
    private static readonly TimeSpan FailurePenalty = TimeSpan.FromSeconds(5);

    private readonly Lazy<HttpMessageInvoker> _client = new(() => CreateClient(spec.IsOverlay, time));
    private readonly ConcurrentDictionary<int, ConnectionPool> _pools = new(concurrencyLevel: 1, capacity: 1);
    private readonly CancellationTokenSource _expiry = new(Timeout.InfiniteTimeSpan, time);
    private volatile CancellationTokenSource _abandonment = new();
    private bool _isExpiring;
    private long _failedAt;

    // The route table holds one reference, and each request in flight another.
    private int _references = 1;

    public string TaskId => taskId;

    public ProxyBackend Spec => spec;

    /// <summary>It has left the route table, and its last request has ended.</summary>
    public bool IsClosed => Volatile.Read(ref _references) == 0;

    /// <summary>It has left the route table, or its node is suspected. Its version does not cause its errors.</summary>
    public bool IsExcused { get; set; }

    /// <summary>The value of a sticky cookie, the same on every node.</summary>
    public string Token { get; } = TokenOf(taskId);

    /// <summary>For gRPC and forward authentication.</summary>
    public HttpMessageInvoker Client => _client.Value;

    /// <summary>A connection to it failed recently.</summary>
    public bool IsFailing => _failedAt != 0 && time.GetElapsedTime(_failedAt) < FailurePenalty;

    /// <summary>Cancelled when its node is suspected, and its service has a backend elsewhere.</summary>
    public CancellationToken Abandoned => _abandonment.Token;

    /// <summary>Cancelled when its task has been a standby for the grace period.</summary>
    public CancellationToken Expired => _expiry.Token;

    public static string TokenOf(string id) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 12);

    /// <summary>False if the task's version lacks the route.</summary>
    public bool Serves(ServiceRoute route) => OwnRouteOf(route) is not { Port: 0 };

    /// <summary>What the task's version wants removed from the route's paths; empty for nothing.</summary>
    public string StrippedPrefixOf(ServiceRoute route) =>
        OwnRouteOf(route)?.StrippedPrefix ?? (route.StripPrefix ? route.Path : "");

    public IPEndPoint EndPointFor(ServiceRoute route) => EndPointAt(PortFor(route));

    public ConnectionPool PoolFor(ServiceRoute route) =>
        _pools.GetOrAdd(PortFor(route), static (port, backend) => backend.CreatePool(port), this);

    public void MarkFailing() => _failedAt = time.GetTimestamp();

    /// <summary>Starts the grace period, once, or cancels it for null. For one caller at a time.</summary>
    public void ExpireAfter(TimeSpan? grace)
    {
        if (_isExpiring != grace.HasValue)
        {
            _isExpiring = grace.HasValue;
            _expiry.CancelAfter(grace ?? Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>For one caller at a time.</summary>
    public void SetAbandoned(bool isAbandoned)
    {
        if (isAbandoned == _abandonment.IsCancellationRequested)
        {
            return;
        }

        if (!isAbandoned)
        {
            _abandonment = new CancellationTokenSource();
            return;
        }

        foreach (var (_, pool) in _pools)
        {
            pool.CloseIdle();
        }

        _abandonment.Cancel();
    }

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
        if (Interlocked.Decrement(ref _references) > 0)
        {
            return;
        }

        foreach (var (_, pool) in _pools)
        {
            pool.Dispose();
        }

        if (_client.IsValueCreated)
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
        PooledConnectionIdleTimeout = ProxyLimits.GrpcIdleTimeout,
        InitialHttp2StreamWindowSize = ProxyLimits.StreamWindowBytes,
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,

        // The client's trace context passes unchanged.
        ActivityHeadersPropagator = null,
        ConnectCallback = async (context, cancellationToken) =>
        {
            var endpoint = new IPEndPoint(IPAddress.Parse(context.DnsEndPoint.Host), context.DnsEndPoint.Port);
            var socket = await BackendSockets.OpenAsync(endpoint, isOverlay, time, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    private BackendRoute? OwnRouteOf(ServiceRoute route) =>
        spec.Routes.Count == 0 ? null : spec.Routes.GetValueOrDefault(route.Name);

    private int PortFor(ServiceRoute route) => (int?)OwnRouteOf(route)?.Port ?? spec.PortFor(route.TargetPort);

    private IPEndPoint EndPointAt(int port) => new(IPAddress.Parse(spec.Address), port);

    private ConnectionPool CreatePool(int port) => new(EndPointAt(port), spec.IsOverlay, time);
}

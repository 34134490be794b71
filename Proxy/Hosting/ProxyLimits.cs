using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace SwarmOrleans.Proxy;

/// <summary>The limits that docs/reference/routes/route-traffic.md states.</summary>
internal static class ProxyLimits
{
    /// <summary>Tasks that one request tries to connect to.</summary>
    public const int Attempts = 4;

    public const int BufferBytes = 64 << 10, StreamWindowBytes = 512 << 10, DeadPeerSeconds = 60;

    /// <summary>Per port of a task.</summary>
    public const int IdleConnections = 1000;

    // HTTP/2 sends each cookie as a field of its own.
    private const int HeaderFields = 1000;

    // Otherwise uploads that wait for a task would take the window from the one that it is reading.
    private const int Streams = 100;
    private const int ConnectionWindowBytes = Streams * StreamWindowBytes;

    public static readonly TimeSpan GrpcIdleTimeout = TimeSpan.FromSeconds(3);

    // Below the shortest keep-alive timeout that servers offer.
    public static readonly TimeSpan BackendIdleTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The wait for an authentication service, or for the turn of a password check.</summary>
    public static readonly TimeSpan AuthenticationTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The longest pause in an HTTP/2 request's body.</summary>
    public static readonly TimeSpan UploadTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The wait for a task's answer to <c>Expect: 100-continue</c>.</summary>
    public static readonly TimeSpan ContinueTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time for which the rest of an answered upload is discarded.</summary>
    public static readonly TimeSpan LingeringTimeout = TimeSpan.FromSeconds(30);

    /// <summary>After a replacement, the time for which an idle connection can still bring one request.</summary>
    public static readonly TimeSpan ClosingTimeout = TimeSpan.FromSeconds(5);

    /// <summary>After a replacement, the time that requests in flight have.</summary>
    public static readonly TimeSpan ReplacedTimeout = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2), HeaderTimeout = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan SilenceTimeout = TimeSpan.FromHours(1), ShutdownTimeout = TimeSpan.FromSeconds(30);

    public static void ApplyTo(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = limits.MaxConcurrentUpgradedConnections = 10_000;
        limits.MaxRequestLineSize = 16 << 10;
        limits.MaxRequestHeadersTotalSize = BufferBytes;
        limits.MaxRequestHeaderCount = HeaderFields;
        limits.Http2.MaxRequestHeaderFieldSize = BufferBytes;
        (limits.MaxRequestBodySize, limits.MaxRequestBufferSize) = (null, BufferBytes);
        (limits.RequestHeadersTimeout, limits.KeepAliveTimeout) = (HeaderTimeout, TimeSpan.FromSeconds(75));
        limits.MinRequestBodyDataRate = limits.MinResponseDataRate = new MinDataRate(bytesPerSecond: 240, gracePeriod: TimeSpan.FromSeconds(30));
        limits.Http2.MaxStreamsPerConnection = Streams;
        limits.Http2.InitialStreamWindowSize = StreamWindowBytes;
        limits.Http2.InitialConnectionWindowSize = ConnectionWindowBytes;
    }
}

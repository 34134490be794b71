using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace SwarmOrleans.Proxy;

/// <summary>The limits that docs/routes.md states.</summary>
internal static class ProxyLimits
{
    /// <summary>Tasks that one request tries to connect to.</summary>
    public const int Attempts = 4;

    public const int BufferBytes = 64 << 10, StreamWindowBytes = 512 << 10, DeadPeerSeconds = 60;

    // Below the 5 seconds after which Node.js and Apache close an idle connection, which would fail a request that is sent at that moment.
    public static readonly TimeSpan BackendIdleTimeout = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2), HeaderTimeout = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan SilenceTimeout = TimeSpan.FromHours(1), ShutdownTimeout = TimeSpan.FromSeconds(30);

    public static void ApplyTo(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = limits.MaxConcurrentUpgradedConnections = 10_000;
        (limits.MaxRequestLineSize, limits.MaxRequestHeadersTotalSize, limits.MaxRequestHeaderCount) = (16 << 10, 32 << 10, 100);
        (limits.MaxRequestBodySize, limits.MaxRequestBufferSize) = (null, BufferBytes);
        (limits.RequestHeadersTimeout, limits.KeepAliveTimeout) = (HeaderTimeout, TimeSpan.FromSeconds(75));
        limits.MinRequestBodyDataRate = limits.MinResponseDataRate = new MinDataRate(bytesPerSecond: 240, gracePeriod: TimeSpan.FromSeconds(30));
        (limits.Http2.MaxStreamsPerConnection, limits.Http2.InitialStreamWindowSize, limits.Http2.InitialConnectionWindowSize) = (100, StreamWindowBytes, 2 * StreamWindowBytes);
    }
}

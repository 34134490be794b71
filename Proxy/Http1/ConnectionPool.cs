using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Proxy;

/// <summary>
/// The idle connections to one port of a task. A task can close one just as a request is sent, so a request that
/// cannot be repeated gets only a connection that was in use a moment ago. Thread-safe.
/// </summary>
internal sealed class ConnectionPool(IPEndPoint endpoint, bool isOverlay, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DistrustPeriod = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();

    // The most recently used is the last.
    private readonly List<BackendConnection> _idle = [];
    private ITimer? _sweeper;
    private long _closedEarlyAt;
    private bool _isDisposed;

    // The task closes connections without notice sooner than any keep-alive timeout would.
    private bool ClosesEarly => _closedEarlyAt != 0 && time.GetElapsedTime(_closedEarlyAt) < DistrustPeriod;

    /// <exception cref="SocketException">The connection fails.</exception>
    public async ValueTask<BackendConnection> OpenAsync(CancellationToken cancellationToken) =>
        new(await BackendSockets.OpenAsync(endpoint, isOverlay, time, cancellationToken), time);

    /// <summary>Null if none is fit for the request.</summary>
    public BackendConnection? Take(bool isRepeatable)
    {
        var maxIdleTime = isRepeatable ? ProxyLimits.BackendIdleTimeout : ProxyLimits.UnrepeatableIdleTimeout;
        while ((isRepeatable || !ClosesEarly) && Pop(maxIdleTime) is { } connection)
        {
            if (!(isRepeatable ? connection.IsStale : connection.PollIsStale()))
            {
                return connection;
            }

            NoteClosed(connection.IdleTime);
            connection.Dispose();
        }

        return null;
    }

    /// <summary>The task has closed a connection that was idle for this long.</summary>
    public void NoteClosed(TimeSpan idleTime)
    {
        if (idleTime < ProxyLimits.UnrepeatableIdleTimeout)
        {
            _closedEarlyAt = time.GetTimestamp();
        }
    }

    public void Return(BackendConnection connection)
    {
        connection.BeginIdle();
        lock (_lock)
        {
            if (!_isDisposed && _idle.Count < ProxyLimits.IdleConnections)
            {
                _idle.Add(connection);
                _sweeper ??= time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
                return;
            }
        }

        connection.Dispose();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        Sweep();
    }

    private BackendConnection? Pop(TimeSpan maxIdleTime)
    {
        lock (_lock)
        {
            if (_idle is not [.., var last] || last.IdleTime >= maxIdleTime)
            {
                return null;
            }

            _idle.RemoveAt(_idle.Count - 1);
            return last;
        }
    }

    private void Sweep()
    {
        HashSet<BackendConnection> expired;
        lock (_lock)
        {
            expired = [.. _idle.Where(c => _isDisposed || c.IsStale || c.IdleTime >= ProxyLimits.BackendIdleTimeout)];
            _idle.RemoveAll(expired.Contains);
            if (_idle.Count == 0)
            {
                _sweeper?.Dispose();
                _sweeper = null;
            }
        }

        foreach (var connection in expired)
        {
            connection.Dispose();
        }
    }
}

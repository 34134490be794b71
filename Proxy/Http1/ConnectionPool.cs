using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Proxy;

/// <summary>
/// The idle connections to one port of a task. A task can close one just as a request is sent. So they are kept only
/// briefly, and a request that cannot be repeated gets one only if the task has shown that it keeps them. Thread-safe.
/// </summary>
internal sealed class ConnectionPool(IPEndPoint endpoint, bool isOverlay, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan SweepInterval = ProxyLimits.BackendIdleTimeout / 2;

    private readonly Lock _lock = new();

    // The most recently used is the last.
    private readonly List<BackendConnection> _idle = [];
    private ITimer? _sweeper;
    private volatile bool _keepsAlive;
    private bool _isDisposed;

    /// <exception cref="SocketException">The connection fails.</exception>
    public async ValueTask<BackendConnection> OpenAsync(CancellationToken cancellationToken) =>
        new(await BackendSockets.OpenAsync(endpoint, isOverlay, time, cancellationToken), time);

    /// <summary>Null if none is fit for the request.</summary>
    public BackendConnection? Take(bool isRepeatable)
    {
        while ((isRepeatable || _keepsAlive) && Pop() is { } connection)
        {
            var isStale = isRepeatable ? connection.IsStale : connection.PollIsStale();
            if (!isStale && connection.IdleTime < ProxyLimits.BackendIdleTimeout)
            {
                return connection;
            }

            _keepsAlive = !isStale;
            connection.Dispose();
        }

        return null;
    }

    /// <summary>Whether the task has answered on a connection that was used before.</summary>
    public void NoteReuse(bool isAnswered) => _keepsAlive = isAnswered;

    /// <param name="connection">It has carried a whole exchange.</param>
    /// <param name="isRepeatable">Of that request.</param>
    public void Return(BackendConnection connection, bool isRepeatable)
    {
        // One is enough to find out whether the task keeps it.
        var limit = isRepeatable || _keepsAlive ? ProxyLimits.IdleConnections : 1;
        connection.BeginIdle();
        lock (_lock)
        {
            if (!_isDisposed && _idle.Count < limit)
            {
                _idle.Add(connection);
                _sweeper ??= time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
                return;
            }
        }

        connection.Dispose();
    }

    public void CloseIdle()
    {
        while (Pop() is { } connection)
        {
            connection.Dispose();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        Sweep();
    }

    private BackendConnection? Pop()
    {
        lock (_lock)
        {
            if (_idle is not [.., var last])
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

        if (expired.Count > 0)
        {
            _keepsAlive = !expired.Any(connection => connection.IsStale);
        }

        foreach (var connection in expired)
        {
            connection.Dispose();
        }
    }
}

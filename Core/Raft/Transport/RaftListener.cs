using System.Collections.Concurrent;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace SwarmOrleans.Raft.Transport;

/// <summary>
/// The engine's incoming connections: Kestrel accepts and authenticates them on the shared port and hands over those that asked for
/// <see cref="Protocol"/>.
/// </summary>
public sealed class RaftListener(EndPoint endPoint) : IConnectionListenerFactory, IConnectionListener
{
    /// <summary>ALPN protocol id of Raft traffic.</summary>
    public const string Protocol = "dnraft";

    private readonly Channel<ConnectionContext> _accepted = Channel.CreateUnbounded<ConnectionContext>();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<ConnectionContext, string> _callers = new();
    private volatile bool _isRefusing;

    /// <inheritdoc />
    public EndPoint EndPoint => endPoint;

    /// <summary>True between <see cref="RefuseConnections"/> and <see cref="AcceptConnections"/>.</summary>
    internal bool IsRefusing => _isRefusing;

    /// <summary>Whether the member at host:port has a connection open.</summary>
    public bool IsConnectedFrom(string address) => _callers.Any(caller => caller.Value == address);

    /// <summary>Serves a connection from the member at <paramref name="address"/> until it ends.</summary>
    public async Task HandleAsync(ConnectionContext connection, string address = "")
    {
        var owned = new OwnedConnection(connection);
        connection.Features.Set(owned);

        // Listed first, so that a refusal which begins now finds it.
        _callers[owned] = address;
        if (_isRefusing || !_accepted.Writer.TryWrite(owned))
        {
            _callers.TryRemove(owned, out _);
            return;
        }

        using (_stopping.Token.Register(() => owned.Abort(new ConnectionAbortedException("the manager is shutting down"))))
        {
            await owned.Ended;
            _callers.TryRemove(owned, out _);
        }
    }

    /// <summary>
    /// Middleware outside TLS. An aborted connection returns to Kestrel while its engine may still be writing, and the
    /// TLS stream then refuses Kestrel's last flush. Nothing is lost, so that is no error.
    /// </summary>
    public static ConnectionDelegate IgnoreLateFlush(ConnectionDelegate next) => async connection =>
    {
        try
        {
            await next(connection);
        }
        catch (NotSupportedException) when (connection.Features.Get<OwnedConnection>()?.Ended.IsCompleted == true)
        {
            // The connection has ended.
        }
    };

    /// <summary>Closes the open connections, and each new one until <see cref="AcceptConnections"/>.</summary>
    internal void RefuseConnections()
    {
        _isRefusing = true;
        foreach (var connection in _callers.Keys)
        {
            connection.Abort(new ConnectionAbortedException("the manager's disk hangs"));
        }
    }

    internal void AcceptConnections() => _isRefusing = false;

    /// <inheritdoc />
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

    /// <inheritdoc />
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _accepted.Reader.WaitToReadAsync(cancellationToken) && _accepted.Reader.TryRead(out var connection) ? connection : null;

    /// <inheritdoc />
    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _accepted.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        _accepted.Writer.TryComplete();
        await _stopping.CancelAsync();
    }
}

using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Daemon.DockerApi;

/// <summary>Listens on a unix socket, and starts its server when the first client connects. Most workers never get one, and save the memory of ASP.NET Core.</summary>
internal sealed partial class OnDemandListener : IAsyncDisposable
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    private readonly Socket _socket;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task<IAsyncDisposable?> _server;

    /// <param name="bound">The socket, which this takes over.</param>
    /// <param name="isWanted">Completes when the server should start without a client.</param>
    /// <param name="start">Starts the server on that socket.</param>
    /// <param name="logger">Gets a failure to start.</param>
    public OnDemandListener(Socket bound, Func<CancellationToken, Task> isWanted, Func<Task<IAsyncDisposable>> start, ILogger logger)
    {
        _socket = bound;
        _socket.Listen();
        _server = StartAsync(isWanted, start, logger);
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        if (await _server is { } server)
        {
            await server.DisposeAsync();
        }

        _socket.Dispose();
        _ending.Dispose();
    }

    private async Task<IAsyncDisposable?> StartAsync(Func<CancellationToken, Task> isWanted, Func<Task<IAsyncDisposable>> start, ILogger logger)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
        var token = waiting.Token;
        await Task.WhenAny(isWanted(token), Task.Factory.StartNew(() => WaitForClient(token), token, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        await waiting.CancelAsync();
        try
        {
            return _ending.IsCancellationRequested ? null : await start();
        }
#pragma warning disable CA1031 // Nobody awaits this task before the node stops, so any failure must be logged here.
        catch (Exception e)
#pragma warning restore CA1031
        {
            // Clients are refused instead of waiting.
            LogNotStarted(logger, e.Message);
            _socket.Dispose();
            return null;
        }
    }

    // An asynchronous accept would take the client away from the server.
    private void WaitForClient(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested && !_socket.Poll(PollTimeout, SelectMode.SelectRead))
        {
        }
    }

    [LoggerMessage(7021, LogLevel.Error, "cannot start the Docker API: {Reason}")]
    private static partial void LogNotStarted(ILogger logger, string reason);
}

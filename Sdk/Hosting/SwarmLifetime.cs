using Microsoft.Extensions.Hosting;
using SwarmOrleans.Hosting.Cleanup;
using SwarmOrleans.Hosting.Client;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting;

/// <summary>Makes a swarm's directories before the application starts anything, and stops the swarm before the application stops anything.</summary>
internal sealed class SwarmLifetime(SwarmResource swarm, SwarmPrograms programs, SwarmObserver observer, ResourceNotificationService notifications)
    : IHostedLifecycleService, IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly CancellationTokenSource _stopping = new();
    private CleanupProcess? _cleanup;
    private Task _observing = Task.CompletedTask;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(swarm.StateDirectory, OwnerOnly);
        _cleanup = CleanupProcess.Start(swarm, programs);
        Directory.CreateDirectory(swarm.SocketDirectory, OwnerOnly);
        foreach (var node in swarm.Nodes)
        {
            // Where a node has its socket when nobody says otherwise.
            Directory.CreateDirectory(node.StateDirectory, OwnerOnly);
            var usual = Path.Combine(node.StateDirectory, "swarmd.sock");
            File.Delete(usual);
            File.CreateSymbolicLink(usual, node.Socket);
        }

        _observing = observer.RunAsync(notifications, _stopping.Token);
        return Task.CompletedTask;
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // An application may be stopped twice.
        using var cleanup = Interlocked.Exchange(ref _cleanup, null);
        if (cleanup is null)
        {
            return;
        }

        await _stopping.CancelAsync();
        await _observing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await cleanup.StopAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        _stopping.Dispose();
        _cleanup?.Dispose();
    }
}

using Microsoft.Extensions.Hosting;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Live;

/// <summary>Shares one store watch among all pages and signals visible changes.</summary>
internal sealed class SwarmChanges(ISwarmStore store) : BackgroundService
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _count;

    /// <summary>Number of times that something has changed.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Completes when <see cref="Count"/> is no longer <paramref name="seen"/>.</summary>
    public Task AfterAsync(long seen)
    {
        var next = Volatile.Read(ref _next);
        return Count != seen ? Task.CompletedTask : next.Task;
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => LoopGroup.RunAsync(stoppingToken, FollowStoreAsync, FollowLeaderAsync);

    private async Task FollowStoreAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await foreach (var batch in store.WatchAsync(null, cancellationToken))
                {
                    if (batch.Changes.Any(c => IsShown(c.Kind)))
                    {
                        Tell();
                    }
                }
            }
            catch (CompactedException)
            {
                // Pages show what is, not what has happened: nothing is lost.
                Tell();
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task FollowLeaderAsync(CancellationToken cancellationToken)
    {
        for (var seen = store.Leadership; !cancellationToken.IsCancellationRequested; Tell())
        {
            var changed = store.WaitForLeadershipChangeAsync(seen, cancellationToken);
            await ((Task)changed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            seen = changed.IsCompletedSuccessfully ? await changed : seen;
        }
    }

    // Silos and sessions write rows of their own all the time.
    private static bool IsShown(ObjectKind kind) => kind is not (ObjectKind.SiloMember or ObjectKind.SiloTable or ObjectKind.NodeSession);

    private void Tell()
    {
        Interlocked.Increment(ref _count);
        Interlocked.Exchange(ref _next, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }
}

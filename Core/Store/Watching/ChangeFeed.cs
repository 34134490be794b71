using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store;

/// <summary>Follows the changes of a store.</summary>
public static class ChangeFeed
{
    /// <summary>Begins with the current view, then handles all that comes after it, until cancelled. Begins again when changes were missed.</summary>
    /// <param name="store">The store.</param>
    /// <param name="begin">Looks at everything.</param>
    /// <param name="handle">Looks at what has changed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <param name="kinds">If any are given, batches without them may be left out.</param>
    public static async Task FollowAsync(
        this ISwarmStore store,
        Func<StoreView, Task> begin,
        Func<ChangeBatch, Task> handle,
        CancellationToken cancellationToken,
        params ObjectKind[] kinds)
    {
        while (true)
        {
            try
            {
                var version = await BeginAsync(store.Current, begin);
                var wanted = kinds.Length == 0 ? null : kinds;
                await foreach (var batch in store.WatchAsync(version, wanted, cancellationToken))
                {
                    await handle(batch);
                }
            }
            catch (CompactedException)
            {
                // The feed no longer has what came after the last batch.
            }
        }
    }

    /// <summary>The same for what waits for nothing.</summary>
    /// <param name="store">The store.</param>
    /// <param name="begin">Looks at everything.</param>
    /// <param name="handle">Looks at what has changed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <param name="kinds">If any are given, batches without them may be left out.</param>
    public static Task FollowAsync(
        this ISwarmStore store,
        Action<StoreView> begin,
        Action<ChangeBatch> handle,
        CancellationToken cancellationToken,
        params ObjectKind[] kinds)
    {
        return store.FollowAsync(Begin, Handle, cancellationToken, kinds);

        Task Begin(StoreView view)
        {
            begin(view);
            return Task.CompletedTask;
        }

        Task Handle(ChangeBatch batch)
        {
            handle(batch);
            return Task.CompletedTask;
        }
    }

    // A local of the endless loop would keep the first view, and all that was removed since, in memory.
    private static async Task<ulong> BeginAsync(StoreView view, Func<StoreView, Task> begin)
    {
        await begin(view);
        return view.Version;
    }
}

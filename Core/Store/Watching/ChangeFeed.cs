namespace SwarmOrleans.Store;

/// <summary>Follows the changes of a store.</summary>
public static class ChangeFeed
{
    /// <summary>Begins with the current view, then handles all that comes after it, until cancelled. Begins again when changes were missed.</summary>
    /// <param name="store">The store.</param>
    /// <param name="begin">Looks at everything.</param>
    /// <param name="handle">Looks at what has changed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task FollowAsync(
        this ISwarmStore store, Func<StoreView, Task> begin, Func<ChangeBatch, Task> handle, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(begin);
        ArgumentNullException.ThrowIfNull(handle);
        while (true)
        {
            try
            {
                var version = await BeginAsync(store.Current, begin);
                await foreach (var batch in store.WatchAsync(version, cancellationToken))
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
    public static Task FollowAsync(this ISwarmStore store, Action<StoreView> begin, Action<ChangeBatch> handle, CancellationToken cancellationToken)
    {
        return store.FollowAsync(Begin, Handle, cancellationToken);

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

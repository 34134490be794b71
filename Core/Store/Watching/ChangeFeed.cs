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
                var view = store.Current;
                await begin(view);
                await foreach (var batch in store.WatchAsync(view.Version, cancellationToken))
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
}

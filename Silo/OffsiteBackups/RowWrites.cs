using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The writes of a leader's jobs to their rows.</summary>
internal sealed class RowWrites(ISwarmStore store, TimeProvider time, long term)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Stores what <paramref name="change"/> makes of a row, and tries until the leadership ends.</summary>
    /// <returns>False if the row is gone, or <paramref name="change"/> returns null.</returns>
    public async Task<bool> UpdateAsync<T>(string id, Func<T, T?> change, CancellationToken cancellationToken)
        where T : class, IStoreObject, new()
    {
        while (store.Current.Find<T>(id) is { } row && change(row) is { } next)
        {
            var result = await store.CommitAsync(
                new StoreTransaction().UnderTerm(term).Update(next), cancellationToken);
            if (result.IsCommitted)
            {
                return true;
            }

            await time.DelayAsync(RetryInterval, cancellationToken);
        }

        return false;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The row of one stream, as a leader's job reads and changes it.</summary>
internal sealed class WalRow(ISwarmStore store, RowWrites rows, string id)
{
    public StoreView View => store.Current;

    public WalStream Value => View.Find<WalStream>(id) ?? throw UseCaseException.NotFound("WAL stream", id);

    /// <summary>Stores the change, if it is one and the row still exists.</summary>
    public Task ChangeAsync(Action<WalStream> change, CancellationToken cancellationToken)
    {
        return rows.UpdateAsync<WalStream>(id, Apply, cancellationToken);

        WalStream? Apply(WalStream stored)
        {
            var next = stored.Clone();
            change(next);
            return next.Equals(stored) ? null : next;
        }
    }
}

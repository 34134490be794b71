using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Orders the beginnings of a stack's deployments by writes to its row (ADM-2).</summary>
internal static class DeploymentBeginnings
{
    private const int MaxNameLength = 255;

    /// <returns>0 for a name that is too long, which the deployment itself refuses.</returns>
    public static async Task<ulong> BeginAsync(ISwarmStore store, string stack, CancellationToken cancellationToken)
    {
        if (stack.Length == 0)
        {
            throw UseCaseException.Invalid("name: a stack name is required");
        }

        var first = await store.ViewAsync(cancellationToken);
        if (stack.Length > MaxNameLength)
        {
            return 0;
        }

        return await store.DecideAsync(first, view => Begin(view, stack), cancellationToken);
    }

    private static StoreTransaction Begin(StoreView view, string stack)
    {
        var transaction = new StoreTransaction();
        if (view.Find<StackOrder>(stack) is { } stored)
        {
            return transaction.Update(stored.Clone());
        }

        return transaction.Create(new StackOrder { Id = stack, FirstBeginning = view.Version + 1 });
    }
}

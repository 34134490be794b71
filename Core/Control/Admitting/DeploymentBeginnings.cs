using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Orders the beginnings of a stack's deployments by writes to its row (ADM-2).</summary>
internal static class DeploymentBeginnings
{
    private const int MaxNameLength = 255;
    private const int MaxRemovals = 100;
    private static readonly TimeSpan Retention = TimeSpan.FromDays(7);

    /// <returns>0 if the managers cannot store it.</returns>
    public static async Task<ulong> BeginAsync(
        ISwarmStore store, string stack, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (stack.Length == 0)
        {
            throw UseCaseException.Invalid("name: a stack name is required");
        }

        var first = await store.ViewAsync(cancellationToken);
        if (stack.Length > MaxNameLength || !ManagerCapabilities.AllSupport(first, NodeCapabilities.Admission))
        {
            return 0;
        }

        return await store.DecideAsync(first, view => Begin(view, stack, now), cancellationToken);
    }

    private static StoreTransaction Begin(StoreView view, string stack, DateTimeOffset now)
    {
        var transaction = new StoreTransaction();
        if (view.Find<StackOrder>(stack) is { } stored)
        {
            return transaction.Update(stored.Clone());
        }

        // Previews come and go, so each new row clears away those that no deployment has touched for long.
        var idle = view.All<StackOrder>().Where(row => row.Meta.UpdatedAt.ToDateTimeOffset() < now - Retention);
        foreach (var row in idle.Take(MaxRemovals))
        {
            transaction.Remove(row);
        }

        return transaction.Create(new StackOrder { Id = stack, FirstBeginning = view.Version + 1 });
    }
}

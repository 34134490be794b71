using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>
/// Decides which records of the order of deployments go. A deployment whose record is gone is refused (ADM-2). Pure.
/// </summary>
public static class OrderExpiry
{
    /// <summary>How many are kept of stacks without a release, such as removed previews.</summary>
    public const int MaxUnused = 1000;

    private const int MaxRemovals = 100;
    private static readonly TimeSpan Retention = TimeSpan.FromDays(7);

    /// <summary>Removes some of those that nothing has touched for long, or that exceed the limit.</summary>
    public static StoreTransaction Of(StoreView view, DateTimeOffset now)
    {
        var idle = view.All<StackOrder>().Where(row => row.Meta.UpdatedAt.ToDateTimeOffset() < now - Retention);
        var excess = view.All<StackOrder>()
            .ExceptBy(view.All<Release>().Select(release => release.Stack), row => row.Id)
            .OrderByDescending(row => row.Meta.Version.Index)
            .Skip(MaxUnused);
        var transaction = new StoreTransaction();
        var expired = idle.UnionBy(excess, row => row.Id)
            .Where(row => StackEnvironments.Of(view, row).Length == 0 && !RemovedServices.RemembersData(view, row));
        foreach (var row in expired.Take(MaxRemovals))
        {
            transaction.Remove(row);
        }

        return transaction;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>
/// Ends the ownership of volumes that are gone or were never created, for the stacks of a pattern, which come and go.
/// Other stacks keep it, so that a volume is theirs after a restore. No data is deleted. Pure.
/// </summary>
public static class VanishedVolumes
{
    private const int MaxStacksAtOnce = 100;

    /// <summary>The owned volumes that have no copy or claim, and that no service or task mounts.</summary>
    public static IReadOnlySet<string> In(StoreView view)
    {
        var patterns = StackPatterns.InUse(view);
        var names = (view.Cluster?.StackGrants ?? [])
            .Where(entry => StackPatterns.Cover(patterns, entry.Stack))
            .SelectMany(entry => entry.OwnedVolumes)
            .Where(name => view.LocalVolumes.CopiesOf(name).Count == 0 && view.LocalVolumes.ClaimsOf(name).Count == 0)
            .ToHashSet(StringComparer.Ordinal);
        if (names.Count == 0)
        {
            return names;
        }

        // An automatic rollback would mount those of the previous spec.
        var specs = view.All<Service>().SelectMany(service => new[] { service.Spec.Task, service.PreviousSpec?.Task })
            .Concat(view.All<SwarmTask>().Select(task => task.Spec));
        names.ExceptWith(specs.SelectMany(spec => spec?.Container?.Mounts ?? []).Select(mount => mount.Source));
        return names;
    }

    /// <summary>Disowns the vanished volumes, and removes the entries that this leaves empty.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="earlier">
    /// What <see cref="In"/> gave a while ago. Others stay: a stack owns a volume just before its service is stored.
    /// </param>
    public static StoreTransaction Disown(StoreView view, IReadOnlySet<string> earlier)
    {
        var transaction = new StoreTransaction();
        var names = In(view).Intersect(earlier).ToHashSet(StringComparer.Ordinal);
        if (names.Count == 0)
        {
            return transaction;
        }

        var cluster = view.Cluster!.Clone();
        var entries = cluster.StackGrants.Where(entry => names.Overlaps(entry.OwnedVolumes));
        foreach (var entry in entries.Take(MaxStacksAtOnce).ToList())
        {
            var kept = entry.OwnedVolumes.Except(names).ToList();
            entry.OwnedVolumes.Clear();
            entry.OwnedVolumes.AddRange(kept);
            if (kept.Count == 0 && entry.Grants.Count == 0)
            {
                cluster.StackGrants.Remove(entry);
            }

            // This conflicts with a concurrent deployment that counts on the ownership.
            if (view.Find<StackOrder>(entry.Stack) is { } order)
            {
                transaction.Update(order.Clone());
            }
        }

        return transaction.Update(cluster);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Decides where a dead machine's lock can hold up a backup (BAK-23). Pure.</summary>
internal static class AbandonedLocks
{
    /// <summary>The host names that only DOWN nodes have.</summary>
    public static HashSet<string> DownHosts(StoreView view)
    {
        var byState = view.All<Node>().ToLookup(
            node => node.Status?.State == NodeStatus.Types.State.Down, node => node.Description?.Hostname ?? "");
        return [.. byState[true].Except(byState[false]).Where(name => name.Length > 0)];
    }

    /// <summary>Whether a repository has locks, and all are shared ones of DOWN nodes.</summary>
    public static bool AreAll(IReadOnlyCollection<RepositoryLock> locks, StoreView view)
    {
        var down = DownHosts(view);

        // A machine that is only cut off or frozen may go on deleting data under an exclusive lock.
        return locks.Count > 0 && locks.All(held => !held.IsExclusive && down.Contains(held.Hostname));
    }

    /// <summary>The repositories of the backups that are running.</summary>
    public static List<string> BusyRepositories(StoreView view) => BaseBackups.WithAllUnits(view)
        .Where(unit => view.Find<BackupRecord>(unit.Id) is { IsRunning: true })
        .Select(unit => unit.Repository)
        .Distinct()
        .ToList();
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides where a dead machine's lock can hold up a backup (BAK-23). Pure.</summary>
public static class AbandonedLocks
{
    /// <summary>The host names that only DOWN nodes have.</summary>
    public static HashSet<string> DownHosts(StoreView view)
    {
        var byState = view.All<Node>().ToLookup(
            node => node.Status?.State == NodeStatus.Types.State.Down, node => node.Description?.Hostname ?? "");
        return [.. byState[true].Except(byState[false]).Where(name => name.Length > 0)];
    }

    /// <summary>The repositories of the backups that are running.</summary>
    public static List<string> BusyRepositories(StoreView view) => BaseBackups.WithAllUnits(view)
        .Where(unit => view.Find<BackupRecord>(unit.Id) is { IsRunning: true })
        .Select(unit => unit.Repository)
        .Distinct()
        .ToList();
}

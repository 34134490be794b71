using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The last snapshots of a copy, which the store keeps so that remedies need not read the target.</summary>
public static class KnownSnapshots
{
    private const int MaxPredecessors = 8;

    /// <summary>Notes in a result the snapshots of its copy, oldest first, that its retention has kept.</summary>
    public static void Record(BackupResult result, IEnumerable<BackupSnapshot> kept)
    {
        var earlier = kept
            .TakeWhile(snapshot => snapshot.Id != result.Snapshot.Id)
            .Where(snapshot => !snapshot.IsFallback)
            .TakeLast(MaxPredecessors);
        result.Predecessors.AddRange(
            earlier.Select(s => new BackupSnapshot { Id = s.Id, Time = s.Time, Run = s.Run, Mode = s.Mode }));
    }

    /// <summary>Its snapshots, and the newest point of its continuous backups that outlives a node.</summary>
    internal static List<BackupSnapshot> Without(
        StoreView view, string nodeId, string volume, IReadOnlyList<string> owners)
    {
        var points = ReplayRules.StreamsOf(view, volume)
            .Where(row => owners.Contains(row.Owner))
            .Select(row => WalStatus.NewestWithout(view, row, nodeId));
        return [.. Of(view, volume, owners).Concat(points.OfType<BackupSnapshot>()).OrderBy(point => point.Time)];
    }

    /// <summary>Oldest first, with the damaged ones marked.</summary>
    internal static List<BackupSnapshot> Of(StoreView view, string volume, IEnumerable<string> owners)
    {
        var record = owners
            .Select(owner => view.Find<BackupRecord>($"{BackupNames.RepositoryOf(volume)}/{owner}"))
            .FirstOrDefault(record => record?.LastGood is not null);
        if (record?.LastGood.Snapshot is not { } last)
        {
            return [];
        }

        var damaged = record.Health?.DamagedIds.Concat(record.Health.UnreadableIds).ToHashSet() ?? [];
        var snapshots = record.LastGood.Predecessors.Append(last).Select(snapshot => new BackupSnapshot(last)
        {
            Id = snapshot.Id,
            Time = snapshot.Time,
            Run = snapshot.Run,
            Mode = snapshot.Mode,
            IsDamaged = damaged.Contains(snapshot.Id),
        });
        if (record.Fallback?.LastGood is { } files && !FallbackBackups.NeedlessIn(view).Contains(files.Id))
        {
            snapshots = snapshots.Append(new BackupSnapshot(files) { IsDamaged = damaged.Contains(files.Id) });
        }

        return [.. snapshots.OrderBy(snapshot => snapshot.Time)];
    }
}

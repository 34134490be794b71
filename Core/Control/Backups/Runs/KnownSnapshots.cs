using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The last snapshots of a copy, which the store keeps so that remedies need not read the target.</summary>
public static class KnownSnapshots
{
    private const int MaxPredecessors = 8;

    /// <summary>
    /// Notes in a result the snapshots of its copy, oldest first, that its retention has kept: the last ones, and
    /// those from the last runs of other volumes, which a project's restore would take. The last good one is always
    /// among them.
    /// </summary>
    public static void Record(StoreView view, BackupResult result, IEnumerable<BackupSnapshot> kept)
    {
        var all = kept.TakeWhile(snapshot => snapshot.Id != result.Snapshot.Id).Where(s => !s.IsFallback).ToList();
        var runs = view.All<BackupRecord>().Select(record => record.LastGood?.Snapshot?.Run).ToHashSet();
        var common = all.SkipLast(MaxPredecessors).Where(s => s.Run.Length > 0 && runs.Contains(s.Run));
        var earlier = common.TakeLast(MaxPredecessors).Concat(all.TakeLast(MaxPredecessors));
        var sound = all.Where(snapshot => snapshot.Doubt == BackupDoubt.None).TakeLast(1);
        result.Predecessors.AddRange(all.Intersect(earlier.Concat(sound)).Select(snapshot => new BackupSnapshot
        {
            Id = snapshot.Id,
            Time = snapshot.Time,
            Run = snapshot.Run,
            Mode = snapshot.Mode,
            SizeBytes = BackupDoubts.OwnBytesOf(snapshot),
            Doubt = snapshot.Doubt,
        }));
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
            Doubt = snapshot.Doubt,
            IsDamaged = damaged.Contains(snapshot.Id),
        });
        if (record.Fallback?.LastGood is { } files && !FallbackBackups.NeedlessIn(view).Contains(files.Id))
        {
            snapshots = snapshots.Append(new BackupSnapshot(files) { IsDamaged = damaged.Contains(files.Id) });
        }

        return [.. snapshots.OrderBy(snapshot => snapshot.Time)];
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Finds the backups of a volume that have shrunk to less than half (BAK-43). The retention spares both sides of a
/// drop, so the target alone tells of it, also after backups were off. Pure.
/// </summary>
public static class SizeDrops
{
    // Bounds what is kept of a volume that fills and empties all day.
    private const int MaxLargest = 10;

    private static readonly TimeSpan KeepTime = TimeSpan.FromDays(30);

    /// <summary>The drops whose backups are kept: of each slot, the first, the last and the largest ones.</summary>
    /// <param name="snapshots">Those of a repository, oldest first.</param>
    /// <param name="now">The time.</param>
    public static List<SizeDrop> In(IEnumerable<BackupSnapshot> snapshots, DateTimeOffset now)
    {
        var kept = new List<SizeDrop>();
        var own = snapshots.Where(s => s is { IsForeign: false, IsDamaged: false, Mode: not BackupMode.Unspecified });
        foreach (var slot in own.Where(s => s is { IsFallback: false, Wal: null }).GroupBy(snapshot => snapshot.Owner))
        {
            var drops = DropsOf(slot).Where(drop => drop.KeptUntil.ToDateTimeOffset() > now).ToList();
            var largest = drops.OrderByDescending(drop => drop.Before.SizeBytes).Take(MaxLargest);
            kept.AddRange(largest.Union(drops.Take(1)).Union(drops.TakeLast(1)));
        }

        return kept;
    }

    /// <summary>The largest of the drops that a backup has not recovered from; null if there is none.</summary>
    public static SizeDrop? Of(BackupSnapshot newest, IEnumerable<SizeDrop> drops) => drops
        .Where(drop => drop.Before.Owner == newest.Owner && HasShrunk(drop.Before, newest))
        .MaxBy(drop => drop.Before.SizeBytes);

    /// <summary>The expired snapshots that may be removed.</summary>
    public static List<string> Spare(IEnumerable<string> expiredIds, List<SizeDrop> drops) =>
        [.. expiredIds.Where(id => !drops.Exists(drop => drop.Before.Id == id || drop.AfterId == id))];

    /// <summary>The snapshots, with marks on both sides of each drop.</summary>
    public static IEnumerable<BackupSnapshot> Marked(IReadOnlyList<BackupSnapshot> snapshots, DateTimeOffset now)
    {
        var drops = In(snapshots, now);
        return snapshots.Select(snapshot => new BackupSnapshot(snapshot)
        {
            HasShrunk = drops.Exists(drop => drop.AfterId == snapshot.Id),
            KeptUntil = drops.Find(drop => drop.Before.Id == snapshot.Id)?.KeptUntil,
        });
    }

    // A stopped database has backups of its files between its dumps.
    private static IEnumerable<SizeDrop> DropsOf(IEnumerable<BackupSnapshot> snapshots)
    {
        var lastOfKind = new Dictionary<bool, BackupSnapshot>();
        BackupSnapshot? last = null;
        foreach (var snapshot in snapshots)
        {
            var before = snapshot.SizeBytes == 0 ? last : lastOfKind.GetValueOrDefault(IsDump(snapshot));
            if (before is not null && HasShrunk(before, snapshot))
            {
                var until = snapshot.Time.ToDateTimeOffset() + KeepTime;
                yield return new SizeDrop { Before = before, AfterId = snapshot.Id, KeptUntil = until.ToTimestamp() };
            }

            lastOfKind[IsDump(snapshot)] = snapshot;
            last = snapshot;
        }
    }

    // A dump is much smaller than the files that it stands for.
    private static bool HasShrunk(BackupSnapshot before, BackupSnapshot after)
    {
        // Many files beside a dump must not hide that it has shrunk.
        var isSmaller = 2 * after.SizeBytes < before.SizeBytes
            || 2 * BackupDoubts.OwnBytesOf(after) < BackupDoubts.OwnBytesOf(before);
        return isSmaller && (IsDump(before) == IsDump(after) || after.SizeBytes == 0);
    }

    private static bool IsDump(BackupSnapshot snapshot) => snapshot.Mode == BackupMode.Command;
}

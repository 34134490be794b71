using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Swarm;

namespace SwarmOrleans.Web.Stacks;

/// <summary>A project's last backup is the oldest among the last good backups of its volumes. Pure.</summary>
/// <param name="Time">Null if a volume that should have a backup has none.</param>
/// <param name="Note">Why there is no time, or what it leaves out.</param>
public sealed record ProjectBackup(Timestamp? Time, string Note)
{
    internal static ILookup<string, BackupUnit> UnitsByStack(StoreView view) => BackupUnits.Of(view)
        .SelectMany(unit => unit.Services.Select(ServiceSummary.StackOf).Distinct(), (unit, stack) => (unit, stack))
        .ToLookup(use => use.stack, use => use.unit);

    internal static ProjectBackup Of(StoreView view, IEnumerable<BackupUnit> units, DateTimeOffset now)
    {
        var all = units.ToList();
        if (all.Count == 0)
        {
            return new(null, "no known volumes");
        }

        if (view.Find<BackupTarget>(BackupTarget.RowId) is null)
        {
            return new(null, "backups are off");
        }

        var included = all.FindAll(unit => unit.Exclusion.Length == 0);
        var times = included.ConvertAll(unit => TimeOf(view, unit, now));
        var notes = new List<string>();
        Note(times.Count(time => time is null), "without a good backup");
        Note(included.Count(unit => HasFailed(view.Find<BackupRecord>(unit.Id))), "failing");
        Note(all.Count - included.Count, "not backed up");
        return new(times.Contains(null) ? null : times.Min(), string.Join(", ", notes));

        void Note(int count, string state)
        {
            if (count > 0)
            {
                notes.Add($"{count} {(count == 1 ? "volume" : "volumes")} {state}");
            }
        }
    }

    private static bool HasFailed(BackupRecord? record) =>
        record is { Error.Length: > 0 } or { VerifyError.Length: > 0 } or { LoadError.Length: > 0 }
            or { LastGood.Snapshot.Doubt: not BackupDoubt.None };

    // The recovery point skips backups that are damaged or do not load. It also counts WAL, which is no backup.
    private static Timestamp? TimeOf(StoreView view, BackupUnit unit, DateTimeOffset now)
    {
        var last = view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot?.Time;
        if (last is null || LossForecasts.RecoveryPointOf(view, unit, now).Time is not { } usable)
        {
            return null;
        }

        return usable < last ? usable : last;
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides on the file backups of a volume whose dumps do not load (BAK-47). Pure.</summary>
public static class FallbackBackups
{
    private const int KeptCount = 7;

    private static readonly TimeSpan KeepTime = TimeSpan.FromDays(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromDays(1);

    /// <summary>
    /// Whether a trial that has just failed requests a backup. Not while a restore is about to be repeated, which
    /// would then take the data that it is meant to replace.
    /// </summary>
    public static bool BeginAtOnce(StoreView view, BackupUnit unit) =>
        view.Find<BackupRecord>(unit.Id) is { LoadError: "", LastGood.Snapshot: { } last }
        && ObstacleOf(view, unit) is null
        && !FailedLoadsOf(view, unit).Any(at => at > last.Time);

    /// <summary>When real restores have failed to load one of the unit's dumps.</summary>
    internal static IEnumerable<Timestamp> FailedLoadsOf(StoreView view, BackupUnit unit) => view.All<VolumeRestore>()
        .Where(row => row is { IsLoadStarted: true, Progress: { Outcome: Outcome.Failed, EndedAt: not null } })
        .Where(row => row.Progress.BackupOf == unit.Volume)
        .Select(row => row.Progress.EndedAt);

    /// <summary>The units to copy in one pause after an attempt to dump this one; empty if that is not due.</summary>
    public static List<BackupUnit> JobAfter(StoreView view, BackupUnit unit, bool hasDumped, DateTimeOffset now)
    {
        if (view.Find<BackupRecord>(unit.Id) is not { LoadError.Length: > 0 } record
            || ObstacleOf(view, unit) is not null)
        {
            return [];
        }

        // A failing dump is repeated within minutes, which must not pause the server each time.
        var isRecent = now - record.Fallback?.AttemptedAt.ToDateTimeOffset() < RetryInterval;
        if (!hasDumped && record.Failures > 0 && isRecent)
        {
            return [];
        }

        var units = SecondVolumesOf(view, unit).Select(other => other.Unit!).Prepend(unit);
        return [.. units.DistinctBy(part => part.Id).Select(part => part with { Mode = BackupMode.Pause })];
    }

    /// <summary>Makes the command of such a job one for a fallback. Its first snapshot leads to the others.</summary>
    public static void Mark(StoreView view, BackupUnit unit, BackupCommand command)
    {
        foreach (var item in command.Items)
        {
            item.Snapshot.IsFallback = true;
        }

        var dump = view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot.Contents;
        command.Items[0].Snapshot.Contents = new DumpContents
        {
            Preset = dump?.Preset ?? "",
            ServerVersion = dump?.ServerVersion ?? "",
            Directories = { new DataDirectory(), SecondVolumesOf(view, unit).Select(other => other.Directory) },
        };
    }

    /// <summary>Those to remove from the snapshots of one copy, which come oldest first.</summary>
    public static List<string> ExpiredIn(StoreView view, List<BackupSnapshot> snapshots, DateTimeOffset now)
    {
        var own = snapshots.FindAll(snapshot => snapshot.IsFallback);
        var areNeeded = own.Count > 0 && view.All<BackupRecord>()
            .Any(record => record.LoadError.Length > 0 && own[^1].Time.Equals(record.Fallback?.LastGood?.Time));
        var old = own.Where(snapshot => !areNeeded && now - snapshot.Time.ToDateTimeOffset() > KeepTime);
        return [.. own.SkipLast(KeptCount).Union(old).Select(snapshot => snapshot.Id)];
    }

    /// <summary>Those that were made with a dump that has since passed a trial.</summary>
    internal static List<string> NeedlessIn(StoreView view) =>
    [
        .. view.All<BackupRecord>()
            .Where(record => record is { LoadError: "", LastGood: not null, Fallback.LastGood: not null })
            .Where(record => record.Fallback.LastGood.Run == record.LastGood.Snapshot.Run)
            .Select(record => record.Fallback.LastGood.Id),
    ];

    /// <summary>What protects a volume whose dump does not load.</summary>
    internal static string Describe(StoreView view, BackupUnit unit, BackupRecord record)
    {
        if (ObstacleOf(view, unit) is { } obstacle)
        {
            return $"it gets no file backups instead, because {obstacle}";
        }

        var last = record.Fallback?.LastGood is { } good
            ? $"the last is {BackupNames.ShortId(good)} of {good.Time.ToDateTimeOffset():u}"
            : "there is none yet";
        return record.Fallback is { Error.Length: > 0 } failed
            ? $"its file backup has failed too, and {last}: {failed.Error}"
            : $"until a trial passes, it also gets file backups, and {last}";
    }

    private static List<SecondVolume> SecondVolumesOf(StoreView view, BackupUnit unit) =>
        SecondVolume.AllOf(view, unit.Claims[0], view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot.Contents);

    private static string? ObstacleOf(StoreView view, BackupUnit unit)
    {
        if (unit.Mode != BackupMode.Command)
        {
            return "its next backup is one of its files anyway";
        }

        if (!DumpLabels.AllowsFallback(unit.Service?.Spec))
        {
            return $"its service has the label {BackupNames.FallbackLabel}=false";
        }

        return SecondVolumesOf(view, unit).Find(other => other.Unit is not { Gap: BackupGap.None }) is { } excluded
            ? $"the server also has data in {excluded.Directory.Mount}, which is not backed up"
            : null;
    }
}

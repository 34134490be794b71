using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides which backup gets a trial restore, and when that gives way to other work (BAK-42). Pure.</summary>
public static class BackupTrials
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(7);
    private static readonly TimeSpan SkippedDelay = TimeSpan.FromDays(1);
    private static readonly TimeSpan NewBackupDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan PreemptedDelay = TimeSpan.FromMinutes(10);

    /// <summary>The unit to try now, or null. The one that has waited longest comes first.</summary>
    public static BackupUnit? Next(StoreView view, DateTimeOffset now)
    {
        var units = BaseBackups.WithAllUnits(view);
        var present = now.ToTimestamp();
        var due =
            from unit in units
            let record = view.Find<BackupRecord>(unit.Id)
            where record is { LastGood: not null } && IsWanted(unit) && IsCurrent(unit, record)
            where IsDue(record, now)
                || FallbackBackups.FailedLoadsOf(view, unit).Any(at => at > record.Trial.EndedAt && at <= present)
            orderby record.Trial?.EndedAt.Seconds
            select unit;
        return due.FirstOrDefault(unit => RivalOf(view, unit, units, now) is null
            && !units.Exists(other => other.NodeId == unit.NodeId && IsBackedUpNow(view, other)));
    }

    /// <summary>The work that a running trial must end for; null if there is none.</summary>
    public static string? RivalOf(StoreView view, BackupUnit unit, DateTimeOffset now)
    {
        return RivalOf(view, unit, BaseBackups.WithAllUnits(view), now);
    }

    /// <summary>Whether the unit's backups get trials.</summary>
    public static bool IsWanted(BackupUnit unit)
    {
        var isUsual = unit.Preset.Length > 0 || unit.Mode == BackupMode.Base;
        return unit.Exclusion.Length == 0 && (BackupLabels.TrialOf(unit.Service?.Spec) ?? isUsual);
    }

    /// <summary>The writes that note successful restores in the records of their backups.</summary>
    public static IEnumerable<StoreTransaction> NoteRestores(StoreView view)
    {
        return
            from row in view.All<VolumeRestore>()
            where row.Progress is { Outcome: Outcome.Succeeded, Source: Source.Snapshot, EndedAt: not null }
            where row is { Snapshot: not null, Progress.Content: RestoreContent.Restored }
            where row.Snapshot.Mode != BackupMode.Command || row.Progress.LoadsDump
            let id = $"{BackupNames.RepositoryOf(row.Progress.BackupOf, row.Snapshot.Mode)}/{row.Snapshot.Owner}"
            let record = view.Find<BackupRecord>(id)
            where record is not null && row.Progress.EndedAt > (record.RestoredAt ?? record.Meta.CreatedAt)
            select new StoreTransaction().Update(new BackupRecord(record) { RestoredAt = row.Progress.EndedAt });
    }

    /// <summary>Why the last trial was skipped; null if it only gave way, or a restore has succeeded since.</summary>
    internal static string? ObstacleOf(BackupUnit unit, BackupRecord record)
    {
        if (!IsWanted(unit) || record.Trial is not { SkipReason.Length: > 0, WasPreempted: false } trial)
        {
            return null;
        }

        var isRestored = record.RestoredAt is not null && record.RestoredAt > trial.EndedAt;
        return isRestored ? null : trial.SkipReason;
    }

    private static string? RivalOf(StoreView view, BackupUnit unit, List<BackupUnit> units, DateTimeOffset now)
    {
        var settings = BackupWrites.TargetIn(view).Settings;
        var isRestoring = view.All<VolumeRestore>().Where(RestoreFacts.IsActive)
            .Any(row => row.TargetNodeId == unit.NodeId || row.Volume == unit.Volume);
        if (isRestoring)
        {
            return "a restore";
        }

        // These need staging space, and the disk's speed while their tasks wait. Other backups run beside a trial.
        var staged = units.Where(other => other.Mode is BackupMode.Pause or BackupMode.Stop);

        // Frequent ones would never let it end.
        var hasYielded = view.Find<BackupRecord>(unit.Id)?.Trial is { WasPreempted: true };
        staged = staged.Where(other => !hasYielded || !BackupTimes.IsFrequent(other, settings, now));
        if (staged.Any(other => other.NodeId == unit.NodeId && IsBackedUpNow(view, other)))
        {
            return "a backup";
        }

        // Pruning moves the data that the trial reads.
        var records = BackupHealth.RecordsOf(view, unit.Repository);
        return records.Exists(record => BackupHealth.IsCheckPending(view, record, settings, now)) ? "a check" : null;
    }

    private static bool IsBackedUpNow(StoreView view, BackupUnit unit) =>
        view.Find<BackupRecord>(unit.Id) is { IsRunning: true } or { IsRequested: true };

    // After a change of the labels, the restore command may not fit the last dump.
    private static bool IsCurrent(BackupUnit unit, BackupRecord record) =>
        record.LastGood.Snapshot.Mode == unit.Mode && (record.LastGood.Dump?.Preset ?? "") == unit.Preset;

    private static bool IsDue(BackupRecord record, DateTimeOffset now)
    {
        if (record.Trial is not { } trial)
        {
            return true;
        }

        // A clock that was far ahead must not put off all later trials.
        var age = (now - trial.EndedAt.ToDateTimeOffset()).Duration();
        var wasSkipped = trial.SkipReason.Length > 0;
        var isUnproven = wasSkipped || record.VerifyError.Length > 0 || record.LoadError.Length > 0;
        var hasNewBackup = trial.SnapshotId != record.LastGood.Snapshot.Id;
        var wasRequested = record.Run.StartsWith(BackupWrites.RequestedRun, StringComparison.Ordinal);
        return age >= Interval
            || (wasSkipped && age >= SkippedDelay)
            || (trial.WasPreempted && age >= PreemptedDelay)
            || (isUnproven && hasNewBackup && (wasRequested || age >= NewBackupDelay));
    }
}

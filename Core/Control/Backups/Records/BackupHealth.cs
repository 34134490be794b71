using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What the records know about their repositories, and when those are checked (BAK-20). Pure.</summary>
public static class BackupHealth
{
    private const string DefaultSchedule = "0 5 * * *";
    private const long PartBytes = 64 << 20;
    private const int MaxParts = 30;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromHours(1);

    // restic honours a lock for this long. Its owner writes a new one every five minutes.
    private static readonly TimeSpan LockLifetime = TimeSpan.FromMinutes(30);

    /// <summary>The records of the units that share a repository.</summary>
    public static List<BackupRecord> RecordsOf(StoreView view, string repository)
    {
        var prefix = $"{repository}/";
        var records = view.All<BackupRecord>()
            .Where(record => record.Id == repository || record.Id.StartsWith(prefix, StringComparison.Ordinal));
        return [.. records.OrderBy(record => record.Id, StringComparer.Ordinal)];
    }

    /// <summary>Never null.</summary>
    public static RepositoryHealth Of(StoreView view, string repository) =>
        RecordsOf(view, repository).Find(record => record.Health is not null)?.Health ?? new RepositoryHealth();

    /// <summary>The series that recoveries have started, up to this swarm's own.</summary>
    public static IReadOnlyList<long> KnownSeries(StoreView view)
    {
        return view.Find<Recovery>(Recovery.RowId)?.Series ?? [];
    }

    /// <summary>The series that this swarm writes to.</summary>
    public static long OwnSeries(StoreView view) => KnownSeries(view) is [.., var last] ? last : 0;

    /// <summary>Into how many parts a repository is divided, of which a scheduled check reads one.</summary>
    public static int PartsOf(StoreView view, string repository)
    {
        var bytes = RecordsOf(view, repository).Sum(record => record.LastGood?.Snapshot.SizeBytes ?? 0);
        return (int)Math.Clamp(bytes / PartBytes, 1, MaxParts);
    }

    /// <summary>The repository to check now, or null. Requests come first, then the longest unchecked.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="idle">The units whose repository no job uses.</param>
    /// <param name="settings">The target's.</param>
    /// <param name="now">The time.</param>
    public static string? NextCheck(
        StoreView view, IEnumerable<BackupUnit> idle, BackupSettings settings, DateTimeOffset now)
    {
        if (IsDownloading(view))
        {
            return null;
        }

        var due =
            from unit in idle
            let record = view.Find<BackupRecord>(unit.Id)
            where record is not null && IsCheckPending(view, record, settings, now)
            orderby record.CheckRequest is null, record.Health?.CheckedAt?.Seconds
            select unit.Repository;
        return due.FirstOrDefault();
    }

    /// <summary>Whether a check of the record's repository is running, or waits to.</summary>
    public static bool IsCheckPending(StoreView view, BackupRecord record, BackupSettings settings, DateTimeOffset now)
    {
        return record.CheckRequest is not null || IsDue(view, record, settings, now);
    }

    /// <summary>A restore's download takes no lock, and pruning would move the data that it reads.</summary>
    public static bool IsDownloading(StoreView view)
    {
        return view.All<VolumeRestore>().Any(restore => restore.Stage == VolumeRestore.Types.Stage.Downloading);
    }

    /// <summary>A DOWN node may still upload without its lock, and pruning would delete that data (BAK-23).</summary>
    public static bool MayHaveUnlockedUpload(StoreView view, string repository, DateTimeOffset now) =>
        Of(view, repository).UnlockedAt is { } at && (now - at.ToDateTimeOffset()).Duration() < LockLifetime;

    /// <summary>Whether pruning could delete data that a restore or a DOWN node still uses.</summary>
    public static bool MayBeUsedWithoutLock(StoreView view, string repository, DateTimeOffset now) =>
        IsDownloading(view) || MayHaveUnlockedUpload(view, repository, now);

    /// <summary>Whether a verification, a repair, or a restore since the last backup has failed.</summary>
    public static bool IsSuspect(StoreView view, string repository)
    {
        var last = RecordsOf(view, repository).Max(record => record.LastGood?.Snapshot.Time.Seconds);
        var failed = view.All<VolumeRestore>()
            .Where(restore => restore.Progress is { Outcome: RestoreProgress.Types.Outcome.Failed })
            .Where(restore => restore.Snapshot is not null && restore.Progress.EndedAt?.Seconds >= last)
            .Select(restore => BackupNames.RepositoryOf(restore.Progress.BackupOf, restore.Snapshot.Mode));
        return Of(view, repository).IsSuspect || failed.Contains(repository);
    }

    private static bool IsDue(StoreView view, BackupRecord record, BackupSettings settings, DateTimeOffset now)
    {
        // After a recovery, the restores and a new backup come first.
        if (record.LastGood?.Snapshot.Series != OwnSeries(view))
        {
            return false;
        }

        var last = (record.Health?.CheckedAt ?? record.Meta.CreatedAt)?.ToDateTimeOffset() ?? now;
        var schedule = settings.CheckSchedule.Length > 0 ? settings.CheckSchedule : DefaultSchedule;
        var isRetried = record.Health is { CheckError.Length: > 0, IsOverLimit: false } && now >= last + RetryDelay;
        var wasClockAhead = record.Health?.CheckedAt is not null && last > now + RetryDelay;
        return isRetried || wasClockAhead || BackupTimes.Next(schedule, settings.TimeZone, last) <= now;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides which backups start now (BAK-2). Pure.</summary>
public static class BackupQueue
{
    private const int MaxJobs = 8;

    // The state comes last, so that it knows every volume that has a backup. A long upload does not hold it up.
    private static readonly TimeSpan StateDelay = TimeSpan.FromMinutes(10);

    /// <summary>The jobs to start. Each is the units that are backed up together.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="units">Those that have no exclusion.</param>
    /// <param name="settings">The target's.</param>
    /// <param name="running">The jobs that have not ended.</param>
    /// <param name="now">The time.</param>
    public static List<List<BackupUnit>> Next(
        StoreView view,
        IReadOnlyList<BackupUnit> units,
        BackupSettings settings,
        IReadOnlyList<IReadOnlyList<BackupUnit>> running,
        DateTimeOffset now)
    {
        var jobs = new List<List<BackupUnit>>();
        var busyUnits = running.SelectMany(job => job).ToList();
        var busy = busyUnits.SelectMany(ResourcesOf).ToHashSet();
        var known = units.Where(unit => view.Find<BackupRecord>(unit.Id) is not null).ToList();
        var volumes = known.FindAll(unit => unit.IsVolume);
        var due = volumes.FindAll(unit => DueSince(view, unit, settings, now) is not null);
        foreach (var unit in due.OrderBy(unit => view.Find<BackupRecord>(unit.Id)!.AttemptedAt?.Seconds ?? 0))
        {
            if (jobs.Count + running.Count >= MaxJobs || ResourcesOf(unit).Any(busy.Contains))
            {
                continue;
            }

            var job = GroupOf(unit, volumes);
            if (!job.SelectMany(ResourcesOf).Any(busy.Contains))
            {
                busy.UnionWith(job.SelectMany(ResourcesOf));
                jobs.Add(job);
            }
        }

        var cluster = known.FindAll(unit => !unit.IsVolume);
        var hasVolumeWork = due.Count > 0 || busyUnits.Exists(unit => unit.IsVolume);
        var since = cluster.Min(unit => DueSince(view, unit, settings, now));
        var isBehind = cluster.Count > 0 && !IsBeingRestored(view, cluster[0]) && IsStateBehind(view, volumes);
        var isDue = hasVolumeWork ? since < now - StateDelay : since is not null || isBehind;
        if (isDue && !cluster.Exists(unit => busy.Contains(unit.Repository)))
        {
            jobs.Add(cluster);
        }

        return jobs;
    }

    /// <summary>
    /// The record after an attempt that a restore of its volume has got in the way of. It is due again, and has not
    /// failed. Null if there was no such restore, or somebody has requested the backup and must hear of its end.
    /// </summary>
    /// <param name="view">The cluster state after the attempt.</param>
    /// <param name="unit">What was to be backed up.</param>
    /// <param name="before">Its record before the attempt.</param>
    /// <param name="running">Its record now.</param>
    public static BackupRecord? PutOff(StoreView view, BackupUnit unit, BackupRecord before, BackupRecord running)
    {
        var wasDisturbed = view.All<VolumeRestore>()
            .Where(row => unit.Claims.Any(claim => row.ClaimIds.Contains(claim.Id)))
            .Any(row => row.IsInProgress() || row.Progress?.EndedAt?.CompareTo(running.AttemptedAt) > 0);
        if (before.IsRequested || !wasDisturbed)
        {
            return null;
        }

        return new BackupRecord(running)
        {
            IsRunning = false,
            AttemptedAt = before.AttemptedAt,
            AttemptedMode = before.AttemptedMode,
            Run = before.Run,
        };
    }

    private static DateTimeOffset? DueSince(
        StoreView view, BackupUnit unit, BackupSettings settings, DateTimeOffset now)
    {
        var status = view.Find<BackupRecord>(unit.Id)!;
        if (BaseBackups.Waits(view, unit, status, now))
        {
            return null;
        }

        if (status.IsRequested)
        {
            return status.Meta.UpdatedAt?.ToDateTimeOffset() ?? now;
        }

        var due = BackupTimes.DueAt(unit, status, settings, now);
        var first = BackupTimes.FirstOfSeries(status, BackupHealth.OwnSeries(view));
        due = first < due ? first : due;
        due = BaseBackups.IsNeeded(view, unit, status, now) ? now : due;
        return due <= now && !IsBeingRestored(view, unit) ? due : null;
    }

    // A half-recovered state must not become the latest one.
    internal static bool IsBeingRestored(StoreView view, BackupUnit unit) => unit.IsVolume
        ? RestoreFacts.Unfinished(view, unit.Claims) is not null
        : view.Find<Recovery>(Recovery.RowId) is { IsDone: false };

    private static bool IsStateBehind(StoreView view, List<BackupUnit> volumes)
    {
        var attempted = view.Find<BackupRecord>(BackupNames.State)?.AttemptedAt?.ToDateTimeOffset();
        return volumes.Exists(unit =>
            view.Find<BackupRecord>(unit.Id) is { LastGood: not null, Error.Length: 0 } status
            && status.AttemptedAt?.ToDateTimeOffset() > attempted);
    }

    private static IEnumerable<string> ResourcesOf(BackupUnit unit) =>
        unit.IsVolume ? [unit.Repository, $"node {unit.NodeId}"] : [unit.Repository];

    // The volumes of one task are copied in the same pause or stop, and so are those of tasks that share one of them.
    private static List<BackupUnit> GroupOf(BackupUnit unit, List<BackupUnit> volumes)
    {
        List<BackupUnit> group = [unit];
        if (unit.Mode is not (BackupMode.Pause or BackupMode.Stop))
        {
            return group;
        }

        var candidates = volumes.FindAll(other => other.NodeId == unit.NodeId && other.Mode == unit.Mode);
        for (var i = 0; i < group.Count; i++)
        {
            var slots = group[i].Slots.ToHashSet();
            var sharing = candidates.Where(other => other.Slots.Any(slots.Contains));
            group.AddRange(sharing.Where(other => !group.Contains(other)).ToList());
        }

        return group;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides what a volume's next backup is measured against (BAK-130, BAK-131). Pure.</summary>
public static class BackupExpectations
{
    private const long MaxUnaskedBytes = 10L << 30;
    private const int EmptiedFactor = 10;

    // A server that finds its files damaged exits within this time.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(30);

    /// <summary>Sets the item's size limit, and its snapshot's doubt and least size.</summary>
    /// <param name="item">Is changed.</param>
    /// <param name="view">The cluster state.</param>
    /// <param name="unit">What the item backs up.</param>
    /// <param name="earlier">The unit's last backups, oldest first.</param>
    /// <param name="now">The time.</param>
    public static void Apply(
        BackupItem item, StoreView view, BackupUnit unit, IReadOnlyList<BackupSnapshot> earlier, DateTimeOffset now)
    {
        item.MaxBytes = unit.IsUnasked && earlier.Count == 0 ? MaxUnaskedBytes : 0;
        item.IsAccepted = view.Find<BackupRecord>(unit.Id) is { IsAccepted: true };
        if (item.IsAccepted || unit.Bind is { IsReadOnly: true })
        {
            return;
        }

        var writers = unit.Claims.Select(claim => MountUser.Of(view, claim))
            .Where(user => user.Mount is { Readonly: false })
            .ToList();
        if (unit.Mode != BackupMode.Command && writers.Exists(user => ServerFails(view, user, now)))
        {
            item.Snapshot.Doubt = BackupDoubt.ServerFails;
        }

        if (writers.Count == 0 || !writers.TrueForAll(MayRunEmpty))
        {
            item.Snapshot.MinBytes = MinBytesAfter(OfPresentContent(view, unit, earlier), unit.Mode);
        }
    }

    /// <summary>The backups that the store knows of a unit, oldest first.</summary>
    public static List<BackupSnapshot> KnownOf(BackupRecord? record) =>
        record?.LastGood is { Snapshot: not null } last ? [.. last.Predecessors, last.Snapshot] : [];

    // A user who has restored smaller content, or has undone a restore, has lost nothing since.
    private static IReadOnlyList<BackupSnapshot> OfPresentContent(
        StoreView view, BackupUnit unit, IReadOnlyList<BackupSnapshot> earlier)
    {
        var restore = view.All<VolumeRestore>()
            .Where(row => row.Volume == unit.Volume && row.TargetNodeId == unit.NodeId)
            .Where(row => row.Progress is { Outcome: Outcome.Succeeded, SwappedAt: not null, RestoredTime: not null })
            .MaxBy(row => row.Progress.Sequence);
        if (restore is null)
        {
            return earlier;
        }

        var before = restore.Snapshot is { Replay: null } restored
            ? [restored]
            : earlier.Where(snapshot => snapshot.Time <= restore.Progress.RestoredTime);
        return [.. before, .. earlier.Where(snapshot => snapshot.Time > restore.Progress.SwappedAt)];
    }

    // A dump is much smaller than the files that it stands for, so only an empty backup compares with the other kind.
    private static long MinBytesAfter(IReadOnlyList<BackupSnapshot> earlier, BackupMode mode)
    {
        var sound = earlier.Where(snapshot => snapshot.Doubt == BackupDoubt.None).ToList();
        if (sound.FindLast(s => (s.Mode == BackupMode.Command) == (mode == BackupMode.Command)) is { } ofSameKind)
        {
            return (BackupDoubts.OwnBytesOf(ofSameKind) + EmptiedFactor - 1) / EmptiedFactor;
        }

        // A volume that has started again empty has no good backup of its own copy yet.
        return sound is [.., var other] ? Math.Min(1, other.SizeBytes) : earlier.Max(s => (long?)s.MinBytes) ?? 0;
    }

    private static DatabaseKind? ServerOf(MountUser user) =>
        user.Service?.ActiveSpec().Task.Container is { } container ? DatabaseSpecs.KindOf(container) : null;

    // Queues run empty, caches are cleared, and logs are rotated.
    private static bool MayRunEmpty(MountUser user) =>
        ServerOf(user) == DatabaseKind.Redis
        || DataMounts.IsScratch(user.Mount!.Target)
        || Path.GetFileName(DataMounts.TargetOf(user.Mount)) is "log" or "logs";

    private static bool ServerFails(StoreView view, MountUser user, DateTimeOffset now)
    {
        if (ServerOf(user) is not { } kind || user.Service!.IsJob() || !HasDataOf(kind, user))
        {
            return false;
        }

        var tasks = view.Tasks.OfService(user.Service!.Id)
            .Where(task => task.NodeId == user.Claim.NodeId && task.Slot == user.Claim.Slot)
            .Where(task => task.Spec.OneOff is null)
            .OrderByDescending(task => task.Meta.CreatedAt)
            .ToList();
        if (tasks.Exists(task => task.IsServing() && now - StartOf(task) > StartTime))
        {
            return false;
        }

        // A single failure may be a kill from outside, unless nothing starts the server again.
        var started = tasks.FindAll(task => task.Observed() >= TaskState.Starting);
        var failures = started.SkipWhile(task => !task.HasEnded()).TakeWhile(HasCrashed).Count()
            + (started.FirstOrDefault()?.Lifecycle()?.ConsecutiveFailures ?? 0);
        return failures >= (tasks.Exists(task => task.IsWanted() && !task.HasEnded()) ? 2 : 1);
    }

    // The server's other mounts, such as one for its dumps, are not in doubt.
    private static bool HasDataOf(DatabaseKind kind, MountUser user)
    {
        var container = user.Service!.ActiveSpec().Task.Container;
        var data = DatabaseSpecs.DataMountOf(container, kind, container.Mounts);
        return data is null || data.Source == user.Mount!.Source;
    }

    private static bool HasCrashed(SwarmTask task) =>
        task.Observed() == TaskState.Failed && task.Status.Container is { ExitCode: > 0 and not (137 or 143 or 255) };

    private static DateTimeOffset StartOf(SwarmTask task) =>
        task.Lifecycle()?.StartedAt?.ToDateTimeOffset() ?? task.StateTime();
}

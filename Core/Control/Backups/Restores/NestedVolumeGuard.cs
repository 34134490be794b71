using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;
using AffectedService = SwarmOrleans.Contracts.RestorePlan.Types.AffectedService;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Keeps a restore or backup from losing the data of an image's VOLUME below a mount (VOL-21). Refusals are
/// <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal static class NestedVolumeGuard
{
    /// <summary>Refuses to stop a task that would take such a volume with it.</summary>
    public static void RequireKept(StoreView view, List<VolumeRestore> rows, List<AffectedService> services)
    {
        var users =
            from row in rows
            where !row.IsReadOnly()
            from task in view.Tasks.OfNode(row.HomeNodeId())
            where LocalMounts.SourcesOf(task, view.Find<Node>(task.NodeId)).Contains(row.Volume)
            select task;
        var stopped = services.Where(entry => entry.IsHeld)
            .SelectMany(entry => view.Tasks.OfService(entry.Id))
            .Concat(users);
        NestedVolumes.RequireKept(view, stopped, "the restore");
    }

    /// <summary>Refuses a backup that lacks a path which the restore replaces, and warns of any other gap.</summary>
    public static List<RestoreWarning> CheckBackups(StoreView view, List<VolumeRestore> rows)
    {
        var warnings = new List<RestoreWarning>();
        foreach (var row in rows.Where(row => row.Snapshot is not null && !row.IsReadOnly()))
        {
            // Version 0.3.0 did not record what a backup lacks.
            if (row.Snapshot is { SizeBytes: 0, NestedVolumes.Count: 0 })
            {
                warnings.Add(new(
                    IncompleteBackup,
                    $"backup {BackupNames.ShortId(row.Snapshot)} is empty, so {row.Title()} will have no data; "
                    + "\"swarmctl backup ls\" shows the backups of other volumes, such as an image's own"));
            }

            foreach (var (path, origin) in row.Snapshot.NestedVolumes)
            {
                var holder = HolderOf(view, row, path);
                var id = BackupNames.ShortId(row.Snapshot);
                var gap = $"backup {id} of {row.Progress.BackupOf} is incomplete: it lacks {path}";
                var remedy = RemedyFor(row, path, origin, holder);
                var isReplaced = row.ClaimsIn(view).Exists(claim => claim.Volume == holder?.Source);
                if (isReplaced && !row.IsRecovery)
                {
                    throw UseCaseException.Precondition(
                        $"{gap}, which is now in {row.Title()} and would be emptied; {remedy}. To get the other files, "
                        + $"run {CopyCommand(row, row.Progress.BackupOf, id)}");
                }

                if (!rows.Exists(other => other.Progress.BackupOf == origin))
                {
                    warnings.Add(new(IncompleteBackup, $"{gap}; {remedy}"));
                }
            }
        }

        return warnings;
    }

    // The mount that has the path now, with its source expanded; null if only a container has it.
    private static Mount? HolderOf(StoreView view, VolumeRestore row, string path)
    {
        var claims = row.ClaimsIn(view);
        var isNested = NestedVolumes.Below(view, row.HomeNodeId(), claims).ContainsKey(path);
        var mounts =
            from claim in claims
            let service = view.FindByName<Service>(claim.Service)
            where service is not null
            let task = MountFacts.SampleOf(service, claim.Slot)
            from mount in task.Spec.Container?.Mounts ?? []
            let target = LocalMounts.Normalize(mount.Target)
            where target == path || (!isNested && MountFacts.IsWithin(path, target) && HasStarted(view, service))
            select new Mount { Source = LocalMounts.SourceOf(mount, task, null), Target = target };
        return mounts.MaxBy(mount => mount.Target.Length);
    }

    // Only a container tells that its image no longer declares the volume.
    private static bool HasStarted(StoreView view, Service service) =>
        view.Tasks.OfService(service.Id).Any(task => task.Status?.Container?.ContainerId.Length > 0);

    private static string RemedyFor(VolumeRestore row, string path, string origin, Mount? holder)
    {
        if (origin.Length == 0)
        {
            return "that was a volume of the image, and had no backups";
        }

        if (holder is null || holder.Target != path || !LocalMounts.IsVolumeName(holder.Source))
        {
            return $"to get that data, run {CopyCommand(row, origin, SnapshotChoice.Latest)}";
        }

        return $"to restore that data, run \"swarmctl volume restore {holder.Source} --backup-of {origin} "
            + $"--from-backup latest --node {row.TargetNodeName} --force\"";
    }

    private static string CopyCommand(VolumeRestore row, string origin, string backup) =>
        $"\"swarmctl volume restore NEW_VOLUME --backup-of {origin} --from-backup {backup} "
        + $"--node {row.TargetNodeName}\"";
}

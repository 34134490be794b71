using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>Finds what a backup lacks because an image declares a VOLUME below a mount (VOL-21). Pure.</summary>
public static class NestedVolumes
{
    /// <summary>The paths in the containers. A dump has its server's data, wherever that is.</summary>
    public static List<string> MissingFrom(StoreView view, BackupUnit unit) =>
        unit.Mode == BackupMode.Command ? [] : Below(view, unit.NodeId, unit.Claims);

    /// <summary>What a restore neither replaces nor sets aside.</summary>
    internal static IEnumerable<string> WarningsOf(StoreView view, VolumeRestore row)
    {
        var backup = view.All<BackupRecord>()
            .Select(record => record.LastGood)
            .FirstOrDefault(result => row.Snapshot is not null && result?.Snapshot?.Id == row.Snapshot.Id);
        foreach (var path in backup?.NestedVolumes ?? [])
        {
            yield return $"the backup of {row.Volume} is incomplete: it lacks {path}";
        }

        foreach (var path in Below(view, row.TargetNodeId, VolumeRestores.ClaimsOf(view, row)))
        {
            yield return $"{path} is a volume of the image, so it is not set aside with {row.Volume}; "
                + "outside a Compose project, its data is lost when the restore replaces the task";
        }
    }

    private static List<string> Below(StoreView view, string nodeId, IReadOnlyList<VolumeClaim> claims)
    {
        var serviceIds = claims.Select(claim => view.FindByName<Service>(claim.Service)?.Id).ToHashSet();
        var sources = claims.Select(claim => claim.Volume).ToHashSet();
        var latest = view.Tasks.OfNode(nodeId)
            .Where(task => serviceIds.Contains(task.ServiceId) && task.Status?.Container?.ContainerId.Length > 0)
            .OrderByDescending(task => task.Meta.CreatedAt)
            .DistinctBy(task => (task.ServiceId, task.Slot));
        var paths =
            from task in latest
            from path in task.Status.NestedVolumes
            let mount = AnonymousVolumes.MountAbove(task.Spec.Container, path)
            where mount is not null && sources.Contains(LocalMounts.SourceOf(mount, task, null))
            select path;
        return [.. paths.Distinct().Order(StringComparer.Ordinal)];
    }
}

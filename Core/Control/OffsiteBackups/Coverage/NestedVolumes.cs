using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>Finds what a backup lacks because an image declares a VOLUME below a mount (VOL-21). Pure.</summary>
public static class NestedVolumes
{
    /// <summary>The paths in the containers. A dump has its server's data, wherever that is.</summary>
    public static List<string> MissingFrom(StoreView view, BackupUnit unit)
    {
        var serviceIds = unit.Services.Select(service => service.Id).ToHashSet();
        var sources = unit.Claims.Select(claim => claim.Volume).ToHashSet();
        var latest = view.Tasks.OfNode(unit.NodeId)
            .Where(task => serviceIds.Contains(task.ServiceId) && task.Status?.Container?.ContainerId.Length > 0)
            .OrderByDescending(task => task.Meta.CreatedAt)
            .DistinctBy(task => (task.ServiceId, task.Slot));
        var paths =
            from task in latest
            from path in task.Status.NestedVolumes
            let mount = AnonymousVolumes.MountAbove(task.Spec.Container, path)
            where mount is not null && sources.Contains(LocalMounts.SourceOf(mount, task, null))
            select path;
        return unit.Mode == BackupMode.Command ? [] : [.. paths.Distinct().Order(StringComparer.Ordinal)];
    }
}

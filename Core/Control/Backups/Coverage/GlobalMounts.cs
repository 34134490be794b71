using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Finds what global services write on each node (BAK-1). They have no claims, so each mount gets one that is not
/// stored, and whose ID has the node's in the place of a slot. Pure.
/// </summary>
internal static class GlobalMounts
{
    public static IEnumerable<MountUser> WritersIn(StoreView view) =>
        from service in view.All<Service>()
        where service.IsPerNode() && !service.PendingDelete
        let mounts = BackupLabels.MountsOf(service.ActiveSpec()).Where(mount => IsWritten(service, mount)).ToList()
        where mounts.Count > 0
        from task in TasksOf(view, service)
        from mount in mounts
        select UserOf(view, service, task, mount);

    /// <summary>Whether the next task on a node mounts the same source as the last one.</summary>
    public static bool IsStable(Mount mount) =>
        !mount.Source.Contains(".Task.ID", StringComparison.Ordinal)
        && !mount.Source.Contains(".Task.Name", StringComparison.Ordinal);

    /// <summary>Whether a claim's ID is one of these.</summary>
    public static bool IsOfNode(string claimId) => claimId.Split('/') is [_, var slot, ..] && !slot.All(char.IsDigit);

    private static bool IsWritten(Service service, Mount mount)
    {
        var spec = service.ActiveSpec();
        var isData = BackupLabels.IsNamed(spec, mount) || DataMounts.Of(spec.Task, service.IsJob()).Contains(mount);
        return isData && !mount.Readonly && LocalMounts.IsLocal(mount) && IsStable(mount);
    }

    // A stopped service and a job keep their data between their tasks.
    private static IEnumerable<SwarmTask> TasksOf(StoreView view, Service service) => view.Tasks.OfService(service.Id)
        .Where(task => task.Status?.Container?.ContainerId.Length > 0 && task.Spec.OneOff is null)
        .Where(task => view.Find<Node>(task.NodeId) is { } node && node.RunsSwarmd())
        .DistinctBy(task => task.NodeId)
        .OrderBy(task => task.NodeId, StringComparer.Ordinal);

    private static MountUser UserOf(StoreView view, Service service, SwarmTask task, Mount mount)
    {
        var spec = service.ActiveSpec();
        var source = LocalMounts.SourceOf(mount, task, view.Find<Node>(task.NodeId)?.Description);
        var claim = new VolumeClaim
        {
            Id = $"{spec.Annotations.Name}/{task.NodeId}/{source}",
            Volume = source,
            NodeId = task.NodeId,
            Service = spec.Annotations.Name,
            Role = VolumeClaim.Types.Role.Writer,
        };

        // Only a stored claim can load a dump.
        var mode = BackupLabels.ModeOf(spec, mount);
        return new MountUser(claim, service, mount, mode == BackupMode.Command ? BackupMode.Pause : mode)
        {
            IsGuest = MountUser.IsGuestOf(view, service, source),
        };
    }
}

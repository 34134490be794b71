using SwarmOrleans.Contracts;
using SwarmOrleans.Control.OffsiteBackups;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Control.Restoring;

/// <summary>What the rows of restores say. Pure.</summary>
public static class RestoreFacts
{
    private const int ShortIdLength = 8;

    /// <summary>Whether a restore on this node sets aside what it replaces. Earlier releases do not.</summary>
    public static bool IsReversibleOn(StoreView view, string nodeId) =>
        ManagerCapabilities.AllSupport(view, NodeCapabilities.Restores)
        && NodeCapabilities.Restores.IsSupportedBy(view.Find<Node>(nodeId));

    /// <summary>The rows that are restored together with this one. The first has the plan.</summary>
    public static List<VolumeRestore> GroupOf(StoreView view, VolumeRestore row) =>
    [
        .. view.All<VolumeRestore>()
            .Where(other => other.GroupId() == row.GroupId())
            .OrderBy(other => other.Plan is null)
            .ThenBy(other => other.Volume, StringComparer.Ordinal)
            .ThenBy(other => other.Id, StringComparer.Ordinal),
    ];

    /// <summary>The ID of the first row of its group.</summary>
    public static string GroupId(this VolumeRestore row) => row.Progress?.GroupId ?? row.Id;

    /// <summary>Whether its group has steps left.</summary>
    public static bool IsInProgress(this VolumeRestore row) => row.Progress is { Step: not Step.Ended };

    /// <summary>The restores whose former content still exists, oldest first.</summary>
    public static IEnumerable<VolumeRestore> SetAsideIn(StoreView view) =>
        view.All<VolumeRestore>().Where(row => HasSetAside(view, row)).OrderBy(row => row.Progress.Sequence);

    /// <summary>The row as the volume operation that earlier clients wait for.</summary>
    public static VolumeOperation AsOperation(this VolumeRestore row) => new()
    {
        Id = row.Id,
        RestoreId = row.GroupId(),
        Type = VolumeOperation.Types.Type.Restore,
        Phase = row.IsInProgress() ? Phase.Copying : Phase.Done,
        Meta = row.Meta,
        Volumes = { row.Volume },
        Force = row.Force,
        ServiceIds = { row.Progress.UserIds },
        SourceNodeId = row.SourceNodeId,
        SourceNodeName = row.Progress.SourceNodeName,
        TargetNodeId = row.TargetNodeId,
        TargetNodeName = row.TargetNodeName,
        Error = row.Error,
        Note = row.IsInProgress() ? row.Note : row.Plan?.StartError ?? "",
    };

    /// <summary>Whether the store has something of restores that an older manager would ignore.</summary>
    internal static bool AreInUse(StoreView view) =>
        view.All<VolumeRestore>().Any(row => row.IsInProgress() || HasSetAside(view, row))
        || view.All<Service>().Any(service => UndoneMigrations.IsDue(view, service));

    // A volume can also be deleted through its engine.
    internal static bool HasSetAside(StoreView view, VolumeRestore row) =>
        row.Progress is { Step: Step.Ended, AsidePath.Length: > 0 } progress
        && view.Find<Node>(row.TargetNodeId) is not null
        && (row.Bind is not null || view.LocalVolumes.Copy(row.TargetNodeId, progress.AsideName) is not null);

    internal static string Shorten(string id) => id[..Math.Min(ShortIdLength, id.Length)];

    internal static string Title(this VolumeRestore row) =>
        LocalMounts.IsBind(row.Volume) ? $"bind mount {row.Volume}" : $"volume {row.Volume}";

    internal static bool ChangesNode(this VolumeRestore row) =>
        row.SourceNodeId.Length > 0 && row.SourceNodeId != row.TargetNodeId;

    /// <summary>The node that has the former content.</summary>
    internal static string HomeNodeId(this VolumeRestore row) =>
        row.ChangesNode() ? row.SourceNodeId : row.TargetNodeId;

    /// <summary>Such a source is only filled in where it is missing, so it needs no lock.</summary>
    internal static bool IsReadOnly(this VolumeRestore row) => row.Bind is { IsReadOnly: true };

    internal static bool Swaps(this VolumeRestore row) => row.Progress.Source != Source.None && !row.IsReadOnly();

    internal static IEnumerable<Service> UsersOf(StoreView view, VolumeRestore row) =>
        row.Progress.UserIds.Select(view.Find<Service>).OfType<Service>();

    internal static VolumeCopy? FormerCopyOn(this VolumeRestore row, string nodeId) =>
        row.Progress.FormerCopies.FirstOrDefault(copy => copy.NodeId == nodeId);

    /// <summary>The service that loads its dump; null if it has none.</summary>
    internal static Service? LoaderOf(StoreView view, VolumeRestore row) =>
        row.Progress.LoadsDump ? view.FindByName<Service>(VolumeRestores.LoaderOf(view, row)?.Service ?? "") : null;

    /// <summary>The preset that loads its dump; null if none does.</summary>
    internal static DumpPreset? PresetOf(StoreView view, VolumeRestore row) =>
        BackupLabels.PresetOf(LoaderOf(view, row)?.ActiveSpec());
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Control.Objects;

/// <summary>What the rows of restores say. Pure.</summary>
public static class RestoreFacts
{
    private const int ShortIdLength = 8;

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

    /// <summary>Its claims that still exist.</summary>
    public static List<VolumeClaim> ClaimsIn(this VolumeRestore row, StoreView view) =>
        [.. row.ClaimIds.Select(view.Find<VolumeClaim>).OfType<VolumeClaim>()];

    /// <summary>Whether its group has steps left.</summary>
    public static bool IsInProgress(this VolumeRestore row) => row.Progress is { Step: not Step.Ended };

    /// <summary>Whether the leader still has work to do for it.</summary>
    public static bool IsActive(VolumeRestore restore) => restore is { Stage: < Stage.Failed };

    /// <summary>The restores whose former content still exists, oldest first.</summary>
    public static IEnumerable<VolumeRestore> SetAsideIn(StoreView view) =>
        view.All<VolumeRestore>().Where(row => HasSetAside(view, row)).OrderBy(row => row.Progress.Sequence);

    /// <summary>The row as the volume operation that clients of volume restore wait for.</summary>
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

    // A volume can also be deleted through its engine.
    internal static bool HasSetAside(StoreView view, VolumeRestore row) =>
        row.Progress is { Step: Step.Ended, AsidePath.Length: > 0 } progress
        && view.Find<Node>(row.TargetNodeId) is not null
        && (row.Bind is not null || view.LocalVolumes.Copy(row.TargetNodeId, progress.AsideName) is not null);

    /// <summary>A restore of these claims that is not done; null if there is none.</summary>
    internal static VolumeRestore? Unfinished(StoreView view, IReadOnlyCollection<VolumeClaim> claims) =>
        view.All<VolumeRestore>().FirstOrDefault(
            restore => restore.Stage != Stage.Done && claims.Any(claim => restore.ClaimIds.Contains(claim.Id)));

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

    /// <summary>Whether it gets the backup of another service, as staging does from production.</summary>
    internal static bool IsCopy(this VolumeRestore row) => row.Progress?.CopyOf.Length > 0;

    internal static bool Swaps(this VolumeRestore row) => row.Progress.Source != Source.None && !row.IsReadOnly();

    internal static IEnumerable<Service> UsersOf(StoreView view, VolumeRestore row) =>
        row.Progress.UserIds.Select(view.Find<Service>).OfType<Service>();

    internal static VolumeCopy? FormerCopyOn(this VolumeRestore row, string nodeId) =>
        row.Progress.FormerCopies.FirstOrDefault(copy => copy.NodeId == nodeId);

    /// <summary>What a client is told of a cancelled restore. It has an error if the volume is as it was.</summary>
    internal static VolumeOperation CancelledOperation(VolumeRestore restore) => new()
    {
        Type = VolumeOperation.Types.Type.Restore,
        Phase = VolumeOperation.Types.Phase.Done,
        Volumes = { restore.Volume },
        TargetNodeId = restore.TargetNodeId,
        TargetNodeName = restore.TargetNodeName.Length > 0 ? restore.TargetNodeName : "no node",
        Error = restore.Stage < Stage.Installing || restore.Progress?.Content == RestoreContent.Former
            ? "it was cancelled"
            : "",
    };

    /// <exception cref="UseCaseException">A restore has, or is about to have, content in that volume.</exception>
    internal static void RequireNoRestoreOf(StoreView view, string nodeId, string asideName)
    {
        var rows = view.All<VolumeRestore>().Where(row => row.IsInProgress() && row.TargetNodeId == nodeId);
        if (rows.FirstOrDefault(row => row.Progress.AsideName == asideName) is { } active)
        {
            throw InProgress(active);
        }
    }

    internal static UseCaseException InProgress(VolumeRestore row) => UseCaseException.Precondition(
        $"{row.Title()} is being restored; wait, or run \"swarmctl volume cancel {row.Volume}\"");
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Control.Backups;

/// <summary>Answers local volumes from the stored records of their backups. Pure.</summary>
public sealed class VolumeBackups : IVolumeBackups
{
    /// <summary>It has no state.</summary>
    public static readonly IVolumeBackups Instance = new VolumeBackups();

    /// <inheritdoc />
    public BackupSnapshot? LastOf(StoreView view, VolumeClaim claim)
    {
        var unit = UnitOf(view, claim);
        var isUsable = view.Count<BackupTarget>() > 0 && view.Find<BackupRecord>(unit.Id) is { VerifyError: "" };
        var source = isUsable ? LossForecasts.Of(view, unit, unit.NodeId) : null;
        return source?.Newer ?? source?.Snapshot;
    }

    /// <inheritdoc />
    public IReadOnlyList<Remedy> RemediesForLostNode(StoreView view, string nodeId) => LostNodeRemedy.Of(view, nodeId);

    /// <inheritdoc />
    public List<string> EffectsOfRestore(
        StoreView view, IEnumerable<(VolumeClaim Claim, BackupSnapshot Snapshot)> copies, string targetId)
    {
        var units = copies.Select(copy => (UnitOf(view, copy.Claim), copy.Snapshot)).ToList();
        return RestoreRemedies.EffectsOf(view, units, targetId);
    }

    /// <inheritdoc />
    public VolumeRestore? CancelRestores(StoreTransaction transaction, StoreView view, LocalVolumeRequest request) =>
        VolumeRestores.Cancel(transaction, view, request);

    /// <inheritdoc />
    public VolumeOperation StopOfWriters(LocalVolumeRequest request, StoreView view)
    {
        // Its tasks may bind any path below it.
        var unit = BindUnits.Find(view, request.Volume, request.NodeId);

        // The stop for another source of the same backup may have locked the directory above both.
        var outer = unit.OuterClaims.Where(claim => !view.IsHeld(StoreKeys.VolumeLock(unit.NodeId, claim.Volume)));
        var operation = new VolumeOperation
        {
            Type = Type.Backup,
            Volumes = { unit.Claims.Concat(outer).Select(claim => claim.Volume).Distinct() },
            SourceNodeId = unit.NodeId,
            SourceNodeName = view.NodeName(unit.NodeId),
        };
        foreach (var path in operation.Volumes)
        {
            OperationPlans.RequireUnlocked(view, unit.NodeId, path);
        }

        OperationPlans.RequireAgent(view, unit.NodeId);
        OperationPlans.AddUsers(operation, view);
        OperationPlans.RequireRoomToStartAgain(operation, view);
        return operation;
    }

    private static BackupUnit UnitOf(StoreView view, VolumeClaim claim) => BackupUnits.OfClaims(
        view, [.. view.LocalVolumes.ClaimsOn(claim.NodeId).Where(other => other.Volume == claim.Volume)]);
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>Locks the volumes of a restore, and moves their claims. A volume operation is the lock. Pure.</summary>
internal static class RestoreClaims
{
    /// <summary>Why the volume cannot be locked as planned; null if it can.</summary>
    public static string? ConflictOf(StoreView view, VolumeRestore row)
    {
        if (row.ClaimsIn(view)
            .Exists(c => c.NodeId != row.TargetNodeId && c.NodeId != row.SourceNodeId))
        {
            return $"the claims on {row.Title()} have changed";
        }

        var isLocked = StoreKeys.VolumeLocks(LockOf(view, row)).Any(view.IsHeld)
            || MoveSwaps.ObstacleOf(view, row.TargetNodeId, row.Volume) is not null;
        return isLocked && !row.IsReadOnly() ? $"another operation on {row.Title()} is in progress" : null;
    }

    public static IEnumerable<SwarmTask> TasksUsing(StoreView view, VolumeRestore row) =>
        view.Find<VolumeOperation>(row.OperationId) is { } held ? LocalVolumeQueries.UsersOf(view, held) : [];

    /// <summary>
    /// The other claims of its slots that are not on its target, and without which they do not start.
    /// </summary>
    public static IEnumerable<VolumeClaim> LeftBehindBy(StoreView view, VolumeRestore row) =>
        from own in row.ClaimsIn(view).Where(view.IsLive)
        from other in view.LocalVolumes.ClaimsBy(own.Service)
        where other.Slot == own.Slot && other.NodeId != row.TargetNodeId && !row.ClaimIds.Contains(other.Id)
        where OperationPlans.IsMounted(view, other)
        select other;

    public static void Lock(RestoreDraft draft)
    {
        foreach (var row in draft.Rows.Where(row => !row.IsReadOnly()))
        {
            var created = LockOf(draft.View, row);
            foreach (var key in StoreKeys.VolumeLocks(created))
            {
                draft.Writes.RequireKeyFree(ObjectKind.VolumeOperation, key, created.Id);
            }

            if (draft.View.Find<VolumeOperation>(created.Id) is { } stored)
            {
                draft.Edit(stored).Phase = Phase.Stopping;
                continue;
            }

            draft.Writes.Create(created);

            // The claim's new version shows that the store knows of the copy that is about to appear.
            foreach (var claim in OperationWrites.SourceClaims(draft.View, created))
            {
                draft.Writes.Update(claim.Clone());
            }
        }
    }

    public static void Unlock(RestoreDraft draft, Phase phase)
    {
        foreach (var (row, stored) in LocksOf(draft))
        {
            var operation = draft.Edit(stored);
            operation.Phase = phase;
            operation.Error = row.Error;
            operation.Note = draft.Plan.StartError;
        }
    }

    /// <summary>Makes the installed content the expected one, and lets its tasks start.</summary>
    public static void Switch(RestoreDraft draft)
    {
        foreach (var (row, operation) in LocksOf(draft))
        {
            var reason = $"a restore on {row.TargetNodeName} has taken its place; it may have newer data";
            OperationWrites.Switch(draft.Writes, draft.View, operation, _ => row.Progress.Identity, reason);
        }

        RestorePins.Move(draft, draft.Plan.Pins);
        Unlock(draft, Phase.Starting);
        foreach (var row in draft.Rows)
        {
            row.Progress.HasSwitched = true;
            if (row.Progress.Source == Source.None)
            {
                row.Progress.Content = RestoreContent.Restored;
            }

            if (row.IsReadOnly() && row.ChangesNode())
            {
                MoveClaims(draft, row, row.TargetNodeId);
            }
        }
    }

    public static void SwitchBack(RestoreDraft draft)
    {
        if (draft.Rows[0].Progress.HasSwitched)
        {
            RestorePins.Move(draft, RestorePins.Reversed(draft.Plan.Pins.Except(RestorePins.KeptAfterFailure(draft))));
        }

        foreach (var row in draft.Rows)
        {
            RestoreCopies.PutBack(draft, row);
            row.Progress.HasSwitched = false;
            if (row.ChangesNode())
            {
                row.Progress.Content = RestoreContent.Former;
                MoveClaims(draft, row, row.SourceNodeId);
            }
        }
    }

    private static void MoveClaims(RestoreDraft draft, VolumeRestore row, string nodeId)
    {
        foreach (var claim in row.ClaimsIn(draft.View).Where(claim => claim.NodeId != nodeId))
        {
            draft.Writes.Update(claim.SwitchedTo(nodeId));
        }
    }

    private static IEnumerable<(VolumeRestore Row, VolumeOperation Lock)> LocksOf(RestoreDraft draft) =>
        from row in draft.Rows
        let operation = draft.View.Find<VolumeOperation>(row.OperationId)
        where operation is not null
        select (row, operation);

    // The claims of a bind mount can be on paths below it.
    private static VolumeOperation LockOf(StoreView view, VolumeRestore row) => new()
    {
        Id = row.OperationId,
        RestoreId = row.GroupId(),
        Type = VolumeOperation.Types.Type.Restore,
        Phase = Phase.Stopping,
        Volumes = { row.ClaimsIn(view).Select(claim => claim.Volume).Prepend(row.Volume).Distinct() },
        SourceNodeId = row.ChangesNode() ? row.SourceNodeId : "",
        SourceNodeName = row.Progress.SourceNodeName,
        TargetNodeId = row.TargetNodeId,
        TargetNodeName = row.TargetNodeName,
        ServiceIds = { row.Progress.UserIds },
        StartVersion = view.Version + 1,
    };
}

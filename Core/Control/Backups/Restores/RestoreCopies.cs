using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a restore does to the identities and rows of a volume's copies (VOL-11). Pure.</summary>
internal static class RestoreCopies
{
    /// <summary>Notes the copies as they are once their users have stopped, and chooses the next identity.</summary>
    public static void Record(RestoreDraft draft, VolumeRestore row)
    {
        var view = draft.View;
        var progress = row.Progress;
        var copies = view.LocalVolumes.CopiesOf(row.Volume).OrderBy(copy => copy.Id, StringComparer.Ordinal).ToList();
        progress.SwappedAt = draft.Now.ToTimestamp();
        progress.FormerTime = RestoredMigrations.DataTimeOf(draft);
        progress.FormerCopies.AddRange(copies.Where(c => c.NodeId == row.TargetNodeId || c.NodeId == row.SourceNodeId));

        var newer = copies.Where(copy => MayBeNewer(row, copy)).Select(copy => copy.Identity).Append(row.Lost);
        progress.NewerCopyIds.AddRange(newer.OfType<CopyIdentity>().Select(identity => identity.Id).Distinct());
        if (row.Swaps() && row.Bind is null && view.Find<VolumeOperation>(row.OperationId) is { } operation)
        {
            progress.Identity = CopyIdentities.InstalledBy(view, operation, row.Volume)?.Clone();
            progress.Identity?.Lineage = LineageOf(view, row, progress.Identity);
        }
    }

    /// <summary>
    /// The former identity. That of a sound copy gets a later version than the restored one, so that a delayed report
    /// of the node cannot make the restored one the expected one again.
    /// </summary>
    public static CopyIdentity? RevertedIdentityOf(StoreView view, VolumeRestore row)
    {
        var former = row.FormerCopyOn(row.TargetNodeId);
        return former?.Identity is { } identity && WasSound(view, row, former)
            ? new CopyIdentity(identity) { InstalledVersion = view.Version, Generation = identity.Generation + 1 }
            : former?.Identity;
    }

    /// <summary>Gives the copies the rows that they had.</summary>
    public static void PutBack(RestoreDraft draft, VolumeRestore row)
    {
        var view = draft.View;
        if (row.ChangesNode() && row.FormerCopyOn(row.SourceNodeId) is { } source && row.Progress.HasSwitched)
        {
            Write(draft, source.Clone());
        }

        foreach (var path in OtherPathsOf(view, row).Where(_ => row.ChangesNode() && row.Progress.HasSwitched))
        {
            draft.Writes.SetMark(view, row.SourceNodeId, path, Mark.Found);
        }

        var former = row.FormerCopyOn(row.TargetNodeId)?.Clone();
        if (row.Swaps() && row.Progress.Content != RestoreContent.Former)
        {
            if (row.ChangesNode())
            {
                draft.Writes.SetMark(view, row.TargetNodeId, row.Volume, Mark.Stale, "from an unfinished restore");
            }
        }
        else if (former is not null)
        {
            if (row.Swaps() && WasSound(view, row, former))
            {
                former.Identity = row.Progress.Identity;
                former.Expected = row.Progress.Identity;
            }

            Write(draft, former);
        }
        else if (view.LocalVolumes.Copy(row.TargetNodeId, row.Volume) is { } created)
        {
            draft.Writes.Remove(created);
        }
    }

    /// <summary>Lists the volume with the former content, which its node may not have reported yet.</summary>
    public static void ListSetAside(RestoreDraft draft, VolumeRestore row)
    {
        if (row.Bind is null && row.Progress.AsidePath.Length > 0)
        {
            var reason = $"set aside by a restore of {row.Volume}";
            draft.Writes.SetMark(draft.View, row.TargetNodeId, row.Progress.AsideName, Mark.Found, reason);
        }
    }

    /// <summary>The newest reachable copy that was written after the restored content; null for none.</summary>
    public static VolumeCopy? NewerOne(StoreView view, VolumeRestore row) => NewerOnes(view, row)
        .Where(copy => view.IsConnected(copy.NodeId))
        .MaxBy(copy => (copy.NodeId == row.SourceNodeId, copy.Identity?.CurrentAt()));

    public static IEnumerable<VolumeCopy> NewerOnes(StoreView view, VolumeRestore row)
    {
        var hasRestored = row is { Stage: Stage.Done, Error.Length: 0 } and not { Snapshot: null, Progress: null };
        var claimed = view.LocalVolumes.ClaimsOf(row.Volume).Select(claim => claim.NodeId).ToHashSet();
        if (row.Bind is not null)
        {
            // The claims may spell the path in another way.
            claimed.UnionWith(row.ClaimsIn(view).Select(claim => claim.NodeId));
        }

        if (!hasRestored || claimed.Count == 0)
        {
            return [];
        }

        if (LocalMounts.IsBind(row.Volume))
        {
            // A path that was not restored may be one directory that both nodes share.
            var isOnlyClaimed = row.Progress is { Source: Source.None, UndoesId.Length: 0 };
            var nodeId = row.RejoinedNodeId.Length > 0 ? row.RejoinedNodeId : row.SourceNodeId;
            var left = isOnlyClaimed ? null : view.LocalVolumes.Copy(nodeId, row.Volume);
            return left is not null && left.IsLeftBehind() && !claimed.Contains(left.NodeId) ? [left] : [];
        }

        return view.LocalVolumes.CopiesOf(row.Volume).Where(copy => !claimed.Contains(copy.NodeId)
            && copy.Identity is { } identity
            && (identity.Id == row.Lost?.Id || row.Progress?.NewerCopyIds.Contains(identity.Id) == true));
    }

    // The bind paths that the restore has marked as stale without having a former row of theirs.
    private static IEnumerable<string> OtherPathsOf(StoreView view, VolumeRestore row) =>
        (view.Find<VolumeOperation>(row.OperationId)?.Volumes ?? [])
            .Where(path => LocalMounts.IsBind(path) && path != row.FormerCopyOn(row.SourceNodeId)?.Volume);

    // A copy that was superseded after the backup has what the backup lacks. An undo takes no backup.
    internal static bool MayBeNewer(VolumeRestore row, VolumeCopy copy)
    {
        var wasCurrentLater = row.Progress.UndoesId.Length == 0
            && copy.StaleTime()?.Seconds >= (row.Progress.RestoredTime?.Seconds ?? 0);

        // It has other data, and an operator has chosen the lost node's copy instead.
        var lineage = CopyIdentities.LineageOf(row.FormerCopyOn(row.SourceNodeId)?.Identity);
        var isUnrelated = row.Progress.IsSourceLost
            && row.FormerCopyOn(row.SourceNodeId)?.Mark == Mark.Chosen
            && lineage != CopyIdentities.LineageOf(copy.Identity);
        return copy.NodeId != row.TargetNodeId
            && (copy.NodeId == row.SourceNodeId || (wasCurrentLater && !isUnrelated));
    }

    // A lineage that is set shows that an operator has chosen the data.
    private static string LineageOf(StoreView view, VolumeRestore row, CopyIdentity installed)
    {
        if (row.Progress.Source == Source.Snapshot)
        {
            return row.Snapshot.Lineage;
        }

        if (row.Progress.Source == Source.Remainder)
        {
            return CopyIdentities.LineageOf(row.FormerCopyOn(row.TargetNodeId)?.Identity ?? installed);
        }

        if (view.Find<VolumeRestore>(row.Progress.UndoesId)?.FormerCopyOn(row.TargetNodeId)?.Identity is not { } former)
        {
            return CopyIdentities.LineageOf(installed);
        }

        var lineage = CopyIdentities.LineageOf(former);
        return lineage == installed.Ancestors.FirstOrDefault()?.Id ? former.Lineage : lineage;
    }

    private static bool WasSound(StoreView view, VolumeRestore row, VolumeCopy former)
    {
        var judge = new CopyJudge(view);
        return !row.ChangesNode()
            && row.ClaimsIn(view).TrueForAll(claim => judge.FaultOf(claim, former) is null);
    }

    private static void Write(RestoreDraft draft, VolumeCopy copy)
    {
        if (draft.View.Find<VolumeCopy>(copy.Id) is { } stored)
        {
            copy.StaleSince = copy.StaleTime();
            copy.Meta = stored.Meta;
            draft.Writes.Update(copy);
        }
    }
}

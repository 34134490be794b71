using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problem of a copy that has what a restore lacks, as on a returned machine. Pure.</summary>
internal static class ReturnedCopies
{
    // After an undo or a claim, the two copies have diverged before the restore.
    private const string LossOfUse = "what was written since the restore, and all else that this copy lacks";

    // A node is DOWN at most this long after its last write.
    private static readonly TimeSpan DetectionTime = TimeSpan.FromMinutes(1);

    /// <summary>Null unless the row's volume has such a copy. The remedy that loses the least is the first.</summary>
    public static Symptom? SymptomOf(StoreView view, VolumeRestore row, DateTimeOffset now)
    {
        if (RestoreCopies.NewerOne(view, row) is not { } copy || WasUndone(view, row))
        {
            return null;
        }

        var node = CommandWords.OfNode(view, copy.NodeId);
        var isBystander = IsBystander(row, copy);
        var hasReturned =
            !isBystander && (row.IsRecovery || row.RejoinedNodeId.Length > 0 || row.Progress.IsSourceLost);
        var unrestored = UnrestoredTimeOf(view, row);
        var isComplete = hasReturned && unrestored == TimeSpan.Zero && ContentHistory.IsLastCommitOfLostNode(row);
        var origin = row.Snapshot is null ? "" : $" from the backup of {row.Snapshot.Time.ToDateTimeOffset():u}";
        var finding = hasReturned ? "has since returned with" : "has a copy with";
        var cause = $"it was restored{origin}, and {node} {finding} what was written later";
        var dropped = $"what was written only on {node}";
        if (isComplete)
        {
            cause = $"it was restored with every commit that had arrived, and {node} {finding} its old copy";
            dropped = $"any commit after {row.Snapshot!.Time.ToDateTimeOffset():u} that had not left {node}";
        }
        else if (isBystander && row.Progress.RestoredTime is null)
        {
            cause = $"its node was lost, and {node} has an older copy than that node had";
        }

        var volume = CommandWords.Quote(row.Volume);
        var purpose = LocalMounts.IsBind(row.Volume) ? $"delete it on {node}, or only forget it" : "delete it";
        var verb = LocalMounts.IsBind(row.Volume) ? "release" : "rm";
        var hasCurrent = IsCurrentCopyUsable(view, row);
        var drop = Remedy.Run(purpose, $"volume {verb} {volume} --node {node}")
            .Losing(hasCurrent ? dropped : "what may be the last copy of the data");
        var uses = UsesOf(view, row, copy).Select(use => use.Losing(LossOfUse));
        var dropsLess = unrestored < now - (row.Progress is null ? now : ContentHistory.SwapOf(row).ToDateTimeOffset());
        var merge = Remedy.Manual($"copy the files that are missing from there, and then delete the copy on {node}")
            .If(hasCurrent && !isBystander && !VolumeKinds.IsDatabase(view, row));

        // With an undo, an operator has chosen between the two copies already.
        var dropsFirst = hasCurrent && (dropsLess || row.Progress is { UndoesId.Length: > 0 });
        Remedy[] remedies = dropsFirst ? [merge, drop, .. uses] : [merge, .. uses, drop];
        var severity = hasReturned && !isComplete ? Severity.Warning : Severity.Advice;
        var symptom = RestoreProblems.SymptomOf(row, ProblemKinds.Restore, severity, cause, remedies);
        return row.IsRecovery ? symptom : symptom with { Id = $"{ProblemKinds.Restore}/{copy.Id}" };
    }

    // Later restores and moves take the claims off the row's target.
    private static bool IsCurrentCopyUsable(StoreView view, VolumeRestore row)
    {
        var claims = view.LocalVolumes.ClaimsOf(row.Volume).ToList();
        var nodes = claims.Select(claim => claim.NodeId).DefaultIfEmpty(row.TargetNodeId).Select(view.Find<Node>);
        var judge = new CopyJudge(view);
        return nodes.All(node => !TaskFacts.IsDown(node) && NodeConditions.OfEngine(node) is null)
            && claims.TrueForAll(claim => claim.Warning.Length == 0 && judge.FaultOf(claim) is null)
            && !claims.Exists(claim => HasOtherData(view.LocalVolumes.Copy(claim.NodeId, claim.Volume), row));
    }

    // As after a release and an empty start. An undo to another node uses the copy that was there.
    private static bool HasOtherData(VolumeCopy? current, VolumeRestore row)
    {
        var installed = row.Progress is null
            ? null
            : row.Progress.Identity ?? row.FormerCopyOn(row.TargetNodeId)?.Identity;
        var lineage = installed is null ? row.Snapshot?.Lineage : CopyIdentities.LineageOf(installed);
        return current?.Identity is { } identity && lineage is { Length: > 0 }
            && CopyIdentities.LineageOf(identity) != lineage;
    }

    // For how long the copy may have taken writes that the restored content lacks; null if that is not known.
    private static TimeSpan? UnrestoredTimeOf(StoreView view, VolumeRestore row)
    {
        if (row is not { Snapshot.Time: { } restored, Progress: { } progress })
        {
            return null;
        }

        var wasRunning = RestoreFacts.GroupOf(view, row)[0].Plan?.AnsweringNodeIds.Contains(row.SourceNodeId) == true;
        var end = wasRunning || progress.SourceDownAt is null ? ContentHistory.SwapOf(row) : progress.SourceDownAt;
        var time = end.ToDateTimeOffset() - restored.ToDateTimeOffset();
        var hasAllCommits = ContentHistory.IsLastCommitOfLostNode(row) && !wasRunning && time <= DetectionTime;
        return hasAllCommits ? TimeSpan.Zero : time;
    }

    // An undo of only that volume leaves the others, and so loses less than that of the whole restore.
    private static IEnumerable<Remedy> UsesOf(StoreView view, VolumeRestore row, VolumeCopy copy)
    {
        const string Purpose = "use that copy";
        var isLast = !row.IsRecovery && !view.All<VolumeRestore>()
            .Any(other => other.Volume == row.Volume && other.Progress?.Sequence > row.Progress?.Sequence);
        if (isLast && copy.NodeId == row.SourceNodeId)
        {
            var whole = RestoreRemedies.Undo(view, Purpose, row.Volume);
            var alone = RestoreRemedies.Undo(view, Purpose, row.Volume, only: row.Volume);
            var isLess = alone.IsPossible && RestoreFacts.GroupOf(view, row).Exists(other => StaysBehind(other, row));
            if (isLess || whole.IsPossible)
            {
                return isLess ? [alone, whole] : [whole];
            }
        }

        var node = CommandWords.OfNode(view, copy.NodeId);
        var users = row.ClaimsIn(view).Select(claim => view.FindByName<Service>(claim.Service)).OfType<Service>();
        var claim = Remedy.Run(Purpose, $"volume claim {CommandWords.Quote(row.Volume)} --node {node}");
        return RestorePins.ObstacleOn(view, copy.NodeId, users, []) is { } obstacle
            ? [Remedy.Manual($"let its services run on {node} ({obstacle}), and then {claim.Text}")]
            : [claim];
    }

    private static bool StaysBehind(VolumeRestore other, VolumeRestore row) =>
        !other.IsReadOnly() && !(other.ChangesNode() && other.Progress.UserIds.Any(row.Progress.UserIds.Contains))
        && other.Id != row.Id;

    // The undo's own row reports the copy that it has left.
    private static bool WasUndone(StoreView view, VolumeRestore row) => view.All<VolumeRestore>()
        .Any(other => other is { Stage: Stage.Done, Error: "" } && other.Progress?.UndoesId == row.Id);

    // In the restore of a lost node, a copy that is not that node's.
    private static bool IsBystander(VolumeRestore row, VolumeCopy copy) =>
        row is { IsRecovery: false, Bind: null, Progress.IsSourceLost: true }
        && copy.NodeId != row.SourceNodeId
        && copy.Identity?.Id != row.FormerCopyOn(row.SourceNodeId)?.Identity?.Id;
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;

namespace SwarmOrleans.Control.Backups;

/// <summary>Until a restored volume is backed up again, its latest backup is of the replaced content. Pure.</summary>
public static class ReplacedContent
{
    /// <summary>Leaves such backups out for a lost volume, unless the user has named a backup or a time.</summary>
    public static RestoreCandidates Skip(StoreView view, RestoreCandidates all, StartRestoreRequest request)
    {
        var isChosen = request.Before is not null || request.Snapshots.Any(id => RunChoice.IsKnown(id, [all]));
        var newest = all.Snapshots.LastOrDefault(snapshot => all.Choice.Owners.Contains(snapshot.Owner));
        if (isChosen || newest is null || RestoreAfter(view, all.Row, newest) is not { } last)
        {
            return all;
        }

        var kept = all.Snapshots.Where(snapshot => snapshot.Time <= last.Progress.RestoredTime).ToList();
        if (last.Snapshot is { } restored && !kept.Exists(snapshot => snapshot.Id == restored.Id))
        {
            kept.Add(restored.Clone());
            kept[^1].Replay?.WalIds.Clear();
        }

        // After an undo, the WAL has a later point than any scheduled backup, which only --before reaches.
        var needsTime = last.Snapshot is null && newest.Replay is not null;
        if (needsTime || kept.Count == 0 || last.Progress.BackupOf != all.Choice.Volume)
        {
            return all;
        }

        return all with { Snapshots = kept, Choice = all.Choice with { Replaced = newest } };
    }

    /// <summary>Warns if a lost volume gets such a backup, and says how to get what the volume last had.</summary>
    public static void Warn(StoreView view, VolumeRestore row, RestorePlan plan)
    {
        if (RestoreAfter(view, row, row.Snapshot) is not { Progress: var progress } last)
        {
            return;
        }

        var choice = last.Snapshot is null
            ? $"a backup from before {progress.RestoredTime.ToDateTimeOffset():u}"
            : $"the backup {BackupNames.ShortId(last.Snapshot)} of {progress.BackupOf}";
        plan.Warnings.Add(
            $"{row.Title()} gets the content that the restore of {progress.EndedAt.ToDateTimeOffset():u} has replaced; "
            + $"to get what that restore put in place, choose {choice}");
    }

    /// <summary>A volume's last restore, if it went back to before that time. An upgrade keeps the rows.</summary>
    internal static VolumeRestore? RestoreAfter(
        StoreView view, string volume, IEnumerable<string> claimIds, Timestamp? time)
    {
        var last = view.All<VolumeRestore>()
            .Where(other => other.Progress is { Outcome: Outcome.Succeeded })
            .Where(other => other.Volume == volume && other.ClaimIds.Intersect(claimIds).Any())
            .MaxBy(other => other.Progress.Sequence);
        if (last?.Progress is not { EndedAt: { } ended, RestoredTime: { } restored })
        {
            return null;
        }

        var isUpgrade = last.Progress.UndoesId.Length == 0
            && RestoreFacts.GroupOf(view, last).Any(other => other.Plan?.Upgrade is not null);
        var isBetween = time is not null && restored < time && time < ended;
        return isBetween && !isUpgrade ? last : null;
    }

    private static VolumeRestore? RestoreAfter(StoreView view, VolumeRestore row, BackupSnapshot snapshot) =>
        row.ChangesNode() && !WalFacts.FollowsRestore(view, row.Volume, snapshot)
            ? RestoreAfter(view, row.Volume, row.ClaimIds, snapshot.Time)
            : null;
}

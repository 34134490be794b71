using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>Until a restored volume is backed up again, its latest backup is of the replaced content. Pure.</summary>
internal static class ReplacedContent
{
    /// <summary>Warns if a lost volume would get such a backup, and says how to get what the volume last had.</summary>
    public static void Warn(StoreView view, VolumeRestore row, RestorePlan plan)
    {
        var last = view.All<VolumeRestore>()
            .Where(other => other is { Stage: Stage.Done, Error: "", Progress.RestoredTime: not null })
            .Where(other => other.Volume == row.Volume && other.ClaimIds.Intersect(row.ClaimIds).Any())
            .MaxBy(other => other.Progress.Sequence);
        if (!row.ChangesNode() || last?.Progress is not { EndedAt: { } ended, RestoredTime: var restored })
        {
            return;
        }

        var wasReplaced = row.Snapshot.Time is { } time && restored < time && time < ended;
        if (wasReplaced)
        {
            var choice = last.Snapshot is null
                ? $"a backup from before {restored.ToDateTimeOffset():u}"
                : $"the backup {BackupNames.ShortId(last.Snapshot)}";
            plan.Warnings.Add(
                $"{row.Title()} gets the content that the restore of {ended.ToDateTimeOffset():u} has replaced; "
                + $"to get what that restore put in place, choose {choice}");
        }
    }
}

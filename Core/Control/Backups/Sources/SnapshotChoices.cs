using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds the slots and the lineage whose backups a volume wants (BAK-5). Pure.</summary>
public static class SnapshotChoices
{
    /// <summary>What "latest" means for a restore.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="restore">Its row.</param>
    /// <param name="lostNodeId">The node whose data the user has asked for; may be empty.</param>
    public static SnapshotChoice Of(StoreView view, VolumeRestore restore, string lostNodeId = "")
    {
        var volume = restore.Progress?.BackupOf ?? restore.Volume;
        var claims = restore.ClaimsIn(view);
        var owners = BindUnits.OwnersOf(restore);
        if (restore.IsRecovery)
        {
            return new SnapshotChoice(volume, owners, CopyIdentities.LineageOf(restore.Lost))
            {
                IsStrict = true,
                NeedlessIds = FallbackBackups.NeedlessIn(view),
                IsChosen = restore.Bind is null && restore.Lost?.Lineage.Length > 0,
            };
        }

        if (volume != restore.Volume)
        {
            var original = restore.Progress!.CopyOf;
            var others = view.LocalVolumes.ClaimsOf(volume)
                .Where(claim => original.Length == 0 || BackupUnits.OwnerOf(claim) == original)
                .ToList();
            claims = others.DistinctBy(claim => claim.NodeId).Count() == 1 ? others : [];
            owners = original.Length > 0 ? [original] : claims.ConvertAll(BackupUnits.OwnerOf);
        }

        var last = owners
            .Select(owner => view.Find<BackupRecord>($"{BackupNames.RepositoryOf(volume)}/{owner}")?.LastGood?.Snapshot)
            .FirstOrDefault(snapshot => snapshot is not null);
        var choice = new SnapshotChoice(volume, owners, last?.Lineage ?? "")
        {
            LastGoodId = last?.Id ?? "",
            NeedlessIds = FallbackBackups.NeedlessIn(view),
        };
        if (LocalMounts.IsBind(volume))
        {
            var wasRestored = view.All<VolumeRestore>().Any(row => row.Volume == volume
                && row is { Stage: Stage.Done, Error.Length: 0 }
                && row.Snapshot?.Lineage == choice.Lineage);
            return choice with { IsChosen = wasRestored };
        }

        // After a start without its data, the volume's own backups may be those of an empty database.
        var copy = claims.Count == 0 ? null : view.LocalVolumes.Copy(claims[0].NodeId, volume);
        if (claims.Find(claim => claim.Warning.Length > 0) is { } warned)
        {
            copy = warned.PreviousNodeId == lostNodeId ? view.LocalVolumes.Copy(lostNodeId, volume) : null;
        }

        var wanted = copy is { Warning.Length: 0 } ? copy.Expected : null;
        return choice with { Lineage = CopyIdentities.LineageOf(wanted), IsChosen = wanted?.Lineage.Length > 0 };
    }
}

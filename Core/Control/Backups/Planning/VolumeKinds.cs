using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Tells lost volumes from intact ones, and databases from files. Pure.</summary>
internal static class VolumeKinds
{
    /// <summary>Whether the volume's node is lost, or its copy there is missing, recreated or an older one.</summary>
    public static bool IsLost(StoreView view, VolumeRestore row)
    {
        if (row.IsRecovery)
        {
            return true;
        }

        if (row.Progress is not { } progress || progress.BackupOf != row.Volume)
        {
            return false;
        }

        if (progress.IsSourceLost)
        {
            return true;
        }

        var copy = view.LocalVolumes.Copy(row.HomeNodeId(), row.Volume);
        return row.Bind is null
            ? copy is not null && !CopyIdentities.Continues(copy.Expected, copy.Identity)
            : copy is { Source.IsMissing: true } || BindUnits.OwnersOf(row).Exists(IsRecreated);

        // A bound directory has no identity, but the base backup of a new server shows another lineage.
        bool IsRecreated(string owner)
        {
            var id = $"{BackupNames.RepositoryOf(row.Volume)}/{owner}";
            var scheduled = view.Find<BackupRecord>(id)?.LastGood?.Snapshot?.Lineage ?? "";
            var streamed = view.Find<BackupRecord>(BackupNames.WalPrefix + id)?.LastGood?.Snapshot?.Lineage ?? "";
            return scheduled.Length > 0 && streamed.Length > 0 && scheduled != streamed;
        }
    }

    public static bool IsDatabase(StoreView view, VolumeRestore row) =>
        row.ClaimsIn(view).Exists(claim => IsDatabase(view, claim));

    /// <summary>Whether it has the data of a known database server, or is dumped or streamed.</summary>
    public static bool IsDatabase(StoreView view, VolumeClaim claim)
    {
        var id = $"{BackupNames.RepositoryOf(LocalMounts.Normalize(claim.Volume))}/{BackupUnits.OwnerOf(claim)}";
        return HasAccounts(view, claim)
            || view.Find<WalStream>(id) is not null
            || view.Find<BackupRecord>(id)?.LastGood?.Snapshot?.Mode == BackupMode.Command;
    }

    /// <summary>Whether it has the data of a known database server with users and passwords.</summary>
    public static bool HasAccounts(StoreView view, VolumeClaim claim) =>
        MountUser.Of(view, claim) is { Mount: { } mount, Service.Spec.Task.Container: { } container }
        && DatabaseSpecs.KindOf(container) is { } kind
        && kind != DatabaseKind.Redis
        && DatabaseSpecs.DataMountOf(container, kind, container.Mounts)?.Target == mount.Target;
}

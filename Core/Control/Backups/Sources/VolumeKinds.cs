using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Volumes;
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

        if (progress.IsSourceLost || FormerLineageOf(view, row) is not null)
        {
            return true;
        }

        var copy = view.LocalVolumes.Copy(row.HomeNodeId(), row.Volume);
        return row.Bind is null
            ? copy is not null && !CopyIdentities.Continues(copy.Expected, copy.Identity)
            : copy is not null && (copy.Source is { IsMissing: true } || copy.IsReplaced());
    }

    /// <summary>The last scheduled backup's lineage; null unless the volume has since started again empty.</summary>
    public static string? FormerLineageOf(StoreView view, VolumeRestore row)
    {
        foreach (var owner in BindUnits.OwnersOf(row))
        {
            var id = $"{BackupNames.RepositoryOf(row.Volume)}/{owner}";
            var former = view.Find<BackupRecord>(id)?.LastGood?.Snapshot?.Lineage ?? "";

            // A bound directory has no identity, but the base backup of a new server shows its lineage.
            var present = row.Bind is null
                ? CopyIdentities.LineageOf(view.LocalVolumes.Copy(row.HomeNodeId(), row.Volume)?.Identity)
                : view.Find<BackupRecord>(BackupNames.WalPrefix + id)?.LastGood?.Snapshot?.Lineage ?? "";
            if (former.Length > 0 && present.Length > 0 && former != present)
            {
                return former;
            }
        }

        return null;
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

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Reads what exists of a volume of a restore, from the target and the spools.</summary>
internal sealed class CatalogReader(TargetRepositories repositories, WalRestores wal)
{
    public async Task<VolumeCatalog> ReadAsync(
        StoreView view, VolumeRestore row, RestoreWish wish, CancellationToken cancellationToken)
    {
        var own = await ReadNameAsync(view, row, row.Progress.BackupOf, wish, cancellationToken);
        var names = MovedDirectories.FormerPathsOf(view, row).Concat(EarlierVolumes.Of(view, row));
        var earlier = new List<BackupCatalog>();
        var warnings = new List<RestoreWarning>();
        foreach (var name in row.IsRecovery ? [] : names)
        {
            try
            {
                earlier.Add(await ReadNameAsync(view, row, name, wish, cancellationToken));
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
            {
                var kind = row.Bind is null ? "volume" : "path";
                warnings.Add(new(
                    RestoreWarningKind.UnsoundBackup,
                    $"the backups of the earlier {kind} {name} cannot be read: {e.Message}"));
            }
        }

        return new VolumeCatalog(row, own) { Earlier = earlier, Warnings = warnings };
    }

    private async Task<BackupCatalog> ReadNameAsync(
        StoreView view, VolumeRestore row, string name, RestoreWish wish, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(view);
        var list = await repositories.ReadAsync(target, BackupNames.RepositoryOf(name), cancellationToken);
        var catalog = new BackupCatalog(name, list.Complete) { UnreadableIds = list.UnreadableIds };
        return catalog with { Wal = await wal.ReadForAsync(view, row, catalog, wish, cancellationToken) };
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Reads what exists of the volumes of a restore, from the target and the spools.</summary>
internal sealed class CatalogReader(ISwarmStore store, TargetRepositories repositories, WalRestores wal)
{
    private const int MaxReads = 4;

    /// <summary>In the order of the rows.</summary>
    public async Task<List<VolumeCatalog>> ReadAsync(
        IEnumerable<VolumeRestore> rows, RestoreWish wish, CancellationToken cancellationToken)
    {
        var catalogs = new List<VolumeCatalog>();
        foreach (var chunk in rows.Chunk(MaxReads))
        {
            catalogs.AddRange(await Task.WhenAll(chunk.Select(row => ReadVolumeAsync(row, wish, cancellationToken))));
        }

        return catalogs;
    }

    private async Task<VolumeCatalog> ReadVolumeAsync(
        VolumeRestore row, RestoreWish wish, CancellationToken cancellationToken)
    {
        var view = store.Current;
        var own = await ReadNameAsync(row, row.Progress?.BackupOf ?? row.Volume, wish, cancellationToken);
        var names = MovedDirectories.FormerPathsOf(view, row).Concat(EarlierVolumes.Of(view, row));
        var earlier = new List<BackupCatalog>();
        var warnings = new List<string>();
        foreach (var name in row.IsRecovery ? [] : names)
        {
            try
            {
                earlier.Add(await ReadNameAsync(row, name, wish, cancellationToken));
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
            {
                var kind = row.Bind is null ? "volume" : "path";
                warnings.Add($"the backups of the earlier {kind} {name} cannot be read: {e.Message}");
            }
        }

        return new VolumeCatalog(row, own) { Earlier = earlier, Warnings = warnings };
    }

    private async Task<BackupCatalog> ReadNameAsync(
        VolumeRestore row, string name, RestoreWish wish, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(store.Current);
        var list = await repositories.ReadAsync(target, BackupNames.RepositoryOf(name), cancellationToken);
        var catalog = new BackupCatalog(name, list.Complete) { UnreadableIds = list.UnreadableIds };
        return catalog with { Wal = await wal.ReadForAsync(row, catalog, wish, cancellationToken) };
    }
}

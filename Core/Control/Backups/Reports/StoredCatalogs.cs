using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Makes the catalogs of a restore from the store alone, without reading the target. Pure.</summary>
internal static class StoredCatalogs
{
    public static VolumeCatalog Of(StoreView view, VolumeRestore row)
    {
        var owners = BindUnits.OwnersOf(row);
        return new VolumeCatalog(row, CatalogOf(view, row.Volume, owners))
        {
            Earlier = EarlierVolumes.Of(view, row).ConvertAll(name => CatalogOf(view, name, owners)),
        };
    }

    /// <summary>Without earlier volumes, and without the backups that a verification or a trial has failed.</summary>
    public static VolumeCatalog Proven(StoreView view, VolumeRestore row, BackupUnit unit)
    {
        var record = view.Find<BackupRecord>(unit.Id);
        var all = CatalogOf(view, row.Volume, [unit.Owner]);
        return new VolumeCatalog(row, all with { Scheduled = [.. all.Scheduled.Where(IsUsable)] });

        bool IsUsable(BackupSnapshot snapshot)
        {
            var hasFailed = record is { VerifyError.Length: > 0 } && snapshot.Id == record.LastGood.Snapshot.Id;
            var doesNotLoad = record is { LoadError.Length: > 0 } && snapshot.Mode == BackupMode.Command;
            return !hasFailed && !doesNotLoad;
        }
    }

    private static BackupCatalog CatalogOf(StoreView view, string volume, List<string> owners) =>
        new(volume, KnownSnapshots.Of(view, volume, owners)) { IsFromStore = true };
}

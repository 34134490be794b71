using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a recovery does about the sources of bind mounts. Pure.</summary>
internal static class LostBinds
{
    /// <summary>A row for each backed-up source that a service which will start needs. It has no version yet.</summary>
    public static IEnumerable<VolumeRestore> RestoresOf(StoreView backup, RehearsalScope? rehearsal)
    {
        foreach (var unit in BindUnits.Of(backup).Where(unit => unit.Gap == BackupGap.None))
        {
            var starting = unit.Services.Where(service => rehearsal?.Includes(service) != false);
            var names = starting.Select(RehearsalScope.NameOf).ToList();
            if (names.Count == 0 || (unit.IsPerNode && backup.Find<BackupRecord>(unit.Id)?.LastGood is null))
            {
                continue;
            }

            // A service that only reads it has no claim, and must wait for it too.
            var readers = names.Except(unit.Claims.Select(claim => claim.Service));
            var ids = unit.Claims.Select(claim => claim.Id)
                .Concat(readers.Select(name => VolumeClaim.IdOf(name, 0, unit.Volume)));
            var lineage = backup.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot?.Lineage ?? "";
            yield return new VolumeRestore
            {
                Id = $"recovery/{unit.NodeId}/{unit.Volume}",
                Volume = unit.Volume,
                Bind = unit.Bind,
                IsRecovery = true,
                SourceNodeId = unit.NodeId,
                ClaimIds = { ids.Order(StringComparer.Ordinal) },
                Lost = lineage.Length == 0 ? null : new CopyIdentity { Lineage = lineage },
            };
        }
    }

    /// <summary>Without a known backup, a global service starts empty, as it does on any new node.</summary>
    public static bool WasBackedUp(StoreView backup, MountUser user) =>
        backup.Find<BackupRecord>(BackupUnits.Create(user.Source, [user], user).Id)?.LastGood is not null;

    /// <summary>The sources that are not restored, as "PATH (SERVICE)".</summary>
    public static IEnumerable<string> LeftOut(StoreView backup, RehearsalScope? rehearsal)
    {
        var units = BindUnits.Of(backup);
        var unmounted = units
            .Where(unit => rehearsal is null && unit is { Gap: BackupGap.Unmounted, Service: null })
            .Select(unit => $"{unit.Volume} ({unit.Claims[0].Service}, which is not deployed)");
        var covered = units
            .Where(unit => unit.Gap == BackupGap.None)
            .SelectMany(unit => unit.Services, (unit, service) => (service.Id, Unit: unit))
            .ToLookup(pair => pair.Id, pair => pair.Unit);
        var uncovered =
            from service in backup.All<Service>()
            where !service.PendingDelete && rehearsal?.Includes(service) != false
            from mount in BindMounts.Of(service.ActiveSpec())
            let path = LocalMounts.Normalize(LocalMounts.SourceOf(mount, MountFacts.SampleOf(service, 1), null))
            where !covered[service.Id].Any(unit => unit.Volume == path || unit.NestedPaths.Contains(path))
            select $"{mount.Source} ({RehearsalScope.NameOf(service)})";
        return uncovered.Concat(unmounted);
    }

    /// <summary>The names of the services that wait for a restore.</summary>
    public static IEnumerable<string> UsersOf(StoreView view, VolumeRestore restore) => restore.ClaimIds
        .Where(id => restore.Bind is not null || GlobalMounts.IsOfNode(id) || view.Find<VolumeClaim>(id) is not null)
        .Select(id => id.Split('/')[0])
        .Distinct();

    /// <summary>Whether a node has the disk of the lost one, as the identity of a volume on it shows.</summary>
    public static bool HasDiskOf(StoreView view, string nodeId, string lostNodeId) => view.All<VolumeRestore>().Any(
        restore => restore is { IsRecovery: true, Bind: null, Lost.Id.Length: > 0 }
            && restore.SourceNodeId == lostNodeId
            && view.LocalVolumes.Copy(nodeId, restore.Volume)?.Identity?.Id == restore.Lost.Id);
}

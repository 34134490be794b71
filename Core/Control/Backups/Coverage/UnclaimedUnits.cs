using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Templates;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Lists the data that no claim ties to a node, and that is therefore not backed up. Pure.</summary>
internal static class UnclaimedUnits
{
    public static IEnumerable<BackupUnit> Of(StoreView view, IEnumerable<BackupUnit> claimed)
    {
        var listed = claimed.SelectMany(unit => unit.Services, (unit, user) => (user.Id, unit.Volume)).ToHashSet();
        foreach (var service in view.All<Service>().Where(service => !service.PendingDelete))
        {
            var spec = service.ActiveSpec();
            var mounts = BackupLabels.MountsOf(spec).Where(m => !m.Readonly || BackupLabels.IsNamed(spec, m));
            foreach (var mount in mounts.DistinctBy(mount => LocalMounts.Normalize(mount.Source)))
            {
                var source = LocalMounts.Normalize(mount.Source);
                var gap = GapOf(view, service, mount);
                if (gap == BackupGap.None || listed.Contains((service.Id, source)))
                {
                    continue;
                }

                var slot = service.IsPerNode() ? "global" : "unclaimed";
                var mode = BackupLabels.ModeOf(spec, mount);
                yield return new BackupUnit($"{BackupNames.RepositoryOf(source)}/{spec.Annotations.Name}.{slot}", "")
                {
                    Volume = source,
                    Mode = mode,
                    Service = service,
                    Services = [service],
                    Gap = mode == BackupMode.Off ? BackupGap.OptedOut : gap,
                };
            }
        }
    }

    private static BackupGap GapOf(StoreView view, Service service, Mount mount)
    {
        if (mount.Type == Mount.Types.Type.Cluster)
        {
            return BackupGap.ClusterVolume;
        }

        var sample = MountFacts.SampleOf(service, 1);
        if (VolumeDemand.PolicyOf(sample.Spec, view.Cluster) == VolumeAffinity.None)
        {
            return BackupGap.NoAffinity;
        }

        if (mount.Readonly || !TextTemplate.HasActions(mount.Source) || DataMounts.IsScratch(mount.Target))
        {
            return BackupGap.None;
        }

        if (service.IsPerNode())
        {
            return GlobalMounts.IsStable(mount) ? BackupGap.None : BackupGap.UnstableName;
        }

        var source = LocalMounts.SourceOf(mount, sample, null);
        var isClaimable = VolumeDemand.Of(sample, view.Cluster).Volumes.Any(volume => volume.Name == source);
        return isClaimable ? BackupGap.None : BackupGap.UnstableName;
    }
}

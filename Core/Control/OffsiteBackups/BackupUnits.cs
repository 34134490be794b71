using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>Finds what there is to back up, and in which mode (BAK-1). Pure.</summary>
public static class BackupUnits
{
    /// <summary>The state, the images if there are any, then the claimed volumes by name.</summary>
    public static List<BackupUnit> Of(StoreView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        var clusterId = view.Cluster?.Id ?? "";
        List<BackupUnit> units = [new(BackupNames.State, BackupNames.State) { Owner = clusterId }];
        if (view.Count<StoredImage>() > 0)
        {
            units.Add(new BackupUnit(BackupNames.Images, BackupNames.Images) { Owner = clusterId });
        }

        var volumes = view.All<VolumeClaim>()
            .Where(claim => claim.Role != Role.Unpinned)
            .GroupBy(claim => (claim.NodeId, claim.Volume))
            .Select(claims => OfClaims(view, [.. claims]))
            .Concat(OfGlobalServices(view));
        units.AddRange(volumes.OrderBy(unit => unit.Id, StringComparer.Ordinal));
        return units;
    }

    /// <summary>The repository that a user's name means.</summary>
    /// <exception cref="UseCaseException">It is no name of one.</exception>
    public static string RepositoryOf(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name is BackupNames.State or BackupNames.Images)
        {
            return name;
        }

        var hasPrefix = name.StartsWith(BackupNames.VolumePrefix, StringComparison.Ordinal);
        var volume = hasPrefix ? name[BackupNames.VolumePrefix.Length..] : name;
        if (!LocalMounts.IsVolumeName(volume))
        {
            throw UseCaseException.Invalid($"name: \"{name}\" must be state, images or the name of a volume");
        }

        return BackupNames.RepositoryOf(volume);
    }

    /// <summary>The host of the snapshots that are made for a claim's slot.</summary>
    public static string OwnerOf(VolumeClaim claim)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return string.Create(CultureInfo.InvariantCulture, $"{claim.Service}.{claim.Slot}");
    }

    /// <summary>The unit of the claims on one node's copy.</summary>
    public static BackupUnit OfClaims(StoreView view, IReadOnlyList<VolumeClaim> claims)
    {
        ArgumentNullException.ThrowIfNull(view);
        var users = claims
            .Select(claim => UserOf(view, claim))
            .OrderBy(user => user.Mount is null)
            .ThenBy(user => user.Claim.Role)
            .ThenBy(user => user.Claim.Service, StringComparer.Ordinal)
            .ThenBy(user => user.Claim.Slot)
            .ToList();
        var first = users[0];
        var volume = first.Claim.Volume;
        var owner = OwnerOf(first.Claim);
        var id = $"{BackupNames.RepositoryOf(volume)}/{owner}";

        // A sidecar that opts out must not end the backups of the database whose volume it shares.
        var chooser = users
            .Where(user => user.Claim.Role == first.Claim.Role && user.Mount is not null)
            .MaxBy(user => user.Mode) ?? first;
        var exclusion = ExclusionOf(chooser, view.Find<BackupRecord>(id));
        return new BackupUnit(id, LocalMounts.IsBind(volume) ? "" : BackupNames.RepositoryOf(volume))
        {
            Volume = volume,
            NodeId = first.Claim.NodeId,
            Owner = owner,
            Mode = chooser.Mode,
            Claims = [chooser.Claim, .. users.Where(user => user != chooser).Select(user => user.Claim)],
            Service = chooser.Service,
            Exclusion = exclusion,
        };
    }

    private static string ExclusionOf(VolumeUser user, BackupRecord? status)
    {
        if (user.Mode == BackupMode.Off)
        {
            return $"its service has the label {BackupNames.ModeLabel}=off";
        }

        if (LocalMounts.IsBind(user.Claim.Volume))
        {
            return "it is a bind mount";
        }

        if (user.Mount?.VolumeOptions?.DriverConfig?.Options.Count > 0)
        {
            return "it has driver options";
        }

        // Nothing tells any more whether its service had opted out.
        return user.Mount is null && status?.LastGood is null ? "no service mounts it" : "";
    }

    private static VolumeUser UserOf(StoreView view, VolumeClaim claim)
    {
        if (view.FindByName<Service>(claim.Service) is not { } service)
        {
            return new VolumeUser(claim, null, null, BackupMode.Pause);
        }

        var sample = new SwarmTask
        {
            Spec = service.Spec.Task,
            ServiceId = service.Id,
            ServiceAnnotations = service.Spec.Annotations,
            Slot = claim.Slot,
        };
        var mount = service.Spec.Task.Container?.Mounts
            .FirstOrDefault(m => LocalMounts.IsLocal(m) && LocalMounts.SourceOf(m, sample, null) == claim.Volume);
        var mode = mount is null ? BackupMode.Pause : BackupLabels.ModeOf(service.Spec, mount);

        // Without a task nothing can run the command, and nothing writes to the files.
        var isAtRest = service.IsStopped() || service.Spec.Replicated is { Replicas: 0 };
        return new VolumeUser(claim, service, mount, isAtRest && mode == BackupMode.Command ? BackupMode.Pause : mode);
    }

    private static IEnumerable<BackupUnit> OfGlobalServices(StoreView view)
    {
        foreach (var service in view.All<Service>().Where(service => service.IsPerNode()))
        {
            var mounts = BackupLabels.VolumesOf(service.Spec).Where(mount => !mount.Readonly);
            foreach (var mount in mounts.DistinctBy(mount => mount.Source))
            {
                var id = $"{BackupNames.RepositoryOf(mount.Source)}/{service.Spec.Annotations.Name}.global";
                yield return new BackupUnit(id, "")
                {
                    Volume = mount.Source,
                    Mode = BackupLabels.ModeOf(service.Spec, mount),
                    Service = service,
                    Exclusion = "it belongs to a global service",
                };
            }
        }
    }

    private sealed record VolumeUser(VolumeClaim Claim, Service? Service, Mount? Mount, BackupMode Mode);
}

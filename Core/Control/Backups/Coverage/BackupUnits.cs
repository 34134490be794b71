using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds what there is to back up, and in which mode (BAK-1). Pure.</summary>
public static class BackupUnits
{
    /// <summary>The state, the images if there are any, then the bind mounts and the volumes by name.</summary>
    public static List<BackupUnit> Of(StoreView view)
    {
        var clusterId = view.Cluster?.Id ?? "";
        List<BackupUnit> units = [new(BackupNames.State, BackupNames.State) { Owner = clusterId }];
        if (view.Count<StoredImage>() > 0)
        {
            units.Add(new BackupUnit(BackupNames.Images, BackupNames.Images) { Owner = clusterId });
        }

        var users = MountUser.AllIn(view);
        var volumes = users
            .Where(user => !LocalMounts.IsBind(user.Source))
            .GroupBy(user => (user.Claim.NodeId, user.Source))
            .Select(group => OfUsers(view, group))
            .Concat(BindUnits.Of(view, users))
            .ToList();
        var unclaimed = UnclaimedUnits.Of(view, volumes);
        units.AddRange(volumes.Concat(unclaimed).OrderBy(unit => unit.Id, StringComparer.Ordinal));
        return units;
    }

    /// <summary>The repository that a user's name means.</summary>
    /// <exception cref="UseCaseException">It is no name of one.</exception>
    public static string RepositoryOf(string name)
    {
        if (name is BackupNames.State or BackupNames.Images)
        {
            return name;
        }

        var hasPrefix = name.StartsWith(BackupNames.VolumePrefix, StringComparison.Ordinal);
        var volume = hasPrefix ? name[BackupNames.VolumePrefix.Length..] : name;
        if (!LocalMounts.IsVolumeName(volume) && !LocalMounts.IsBind(name))
        {
            throw UseCaseException.Invalid(
                $"name: \"{name}\" must be state, images, the name of a volume or the absolute path of a bind mount");
        }

        return BackupNames.RepositoryOf(volume);
    }

    /// <summary>The host of the snapshots that are made for a claim's slot, or for a global service's node.</summary>
    public static string OwnerOf(VolumeClaim claim)
    {
        return GlobalMounts.IsOfNode(claim.Id)
            ? $"{claim.Service}.{claim.NodeId}"
            : string.Create(CultureInfo.InvariantCulture, $"{claim.Service}.{claim.Slot}");
    }

    /// <summary>The unit of the claims on one node's copy of a named volume.</summary>
    public static BackupUnit OfClaims(StoreView view, IReadOnlyList<VolumeClaim> claims) =>
        OfUsers(view, claims.Select(claim => MountUser.Of(view, claim)));

    private static BackupUnit OfUsers(StoreView view, IEnumerable<MountUser> all)
    {
        var users = MountUser.InOrder(all);
        var first = users[0];

        // A sidecar that opts out must not end the backups of the database whose volume it shares.
        var chooser = users
            .Where(user => user.Claim.Role == first.Claim.Role && user is { Mount: not null, IsGuest: false })
            .MaxBy(user => user.Mode) ?? first;
        var unit = Create(first.Claim.Volume, users, chooser);
        return unit with { Gap = GapOf(chooser, view.Find<BackupRecord>(unit.Id)) };
    }

    /// <summary>
    /// Whether a claim's service may choose the command that loads a dump into the volume. One whose stack was only
    /// granted the volume may if no other stack uses it, because earlier releases have stored such dumps.
    /// </summary>
    public static bool MayChoose(StoreView view, VolumeClaim claim)
    {
        var user = MountUser.Of(view, claim);
        return !user.IsGuest || view.LocalVolumes.ClaimsOf(claim.Volume)
            .All(other => view.FindByName<Service>(other.Service)?.Owner == user.Service!.Owner);
    }

    /// <summary>The unit of a volume or path, whose first user owns its snapshots.</summary>
    internal static BackupUnit Create(string volume, List<MountUser> users, MountUser chooser)
    {
        var repository = BackupNames.RepositoryOf(volume);
        var owner = OwnerOf(users[0].Claim);
        return new BackupUnit($"{repository}/{owner}", repository)
        {
            Volume = volume,
            NodeId = chooser.Claim.NodeId,
            Owner = owner,
            Mode = chooser.Mode,
            Claims = [.. users.Prepend(chooser).Select(user => user.Claim).DistinctBy(claim => claim.Id)],
            Service = chooser.IsGuest ? null : chooser.Service,
            Services = MountUser.ServicesOf(users),
            Slots = [.. users.Where(user => !user.IsGuest).Select(user => OwnerOf(user.Claim)).Distinct()],
        };
    }

    private static BackupGap GapOf(MountUser user, BackupRecord? status)
    {
        if (user.Mode == BackupMode.Off)
        {
            return BackupGap.OptedOut;
        }

        if (user.Mount?.VolumeOptions?.DriverConfig?.Options.Count > 0 && !LocalMounts.IsBind(user.Source))
        {
            return BackupGap.DriverOptions;
        }

        // Nothing tells any more whether its service had opted out.
        return user.Mount is null && status?.LastGood is null ? BackupGap.Unmounted : BackupGap.None;
    }
}

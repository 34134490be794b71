using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;

namespace SwarmOrleans.Control.Backups;

/// <summary>One slot's use of a volume or a bound path, according to the spec that its tasks run.</summary>
/// <param name="Claim">The slot, the node and the source.</param>
/// <param name="Service">Null if it has been removed.</param>
/// <param name="Mount">Null if the service no longer mounts it.</param>
/// <param name="Mode">What the service asks for.</param>
internal sealed record MountUser(VolumeClaim Claim, Service? Service, Mount? Mount, BackupMode Mode)
{
    /// <summary>Its stack was only granted the volume, so its labels do not count.</summary>
    public bool IsGuest { get; init; }

    /// <summary>A volume's name, or a path: that of a bind mount, or the one that a volume's options bind.</summary>
    public string Source { get; } =
        LocalMounts.Normalize((Mount is null ? null : LocalMounts.BoundDirectoryOf(Mount)) ?? Claim.Volume);

    public static MountUser Of(StoreView view, VolumeClaim claim)
    {
        if (view.FindByName<Service>(claim.Service) is not { } service)
        {
            return new MountUser(claim, null, null, BackupMode.Pause);
        }

        var spec = service.ActiveSpec();
        var sample = MountFacts.SampleOf(service, claim.Slot);
        var mount = spec.Task.Container?.Mounts
            .FirstOrDefault(m => LocalMounts.IsLocal(m) && LocalMounts.SourceOf(m, sample, null) == claim.Volume);
        var isGuest = IsGuestOf(view, service, mount?.Source ?? claim.Volume);
        var mode = mount is null || isGuest ? BackupMode.Pause : BackupLabels.ModeOf(spec, mount);

        // Without a task nothing can run the command, and nothing writes to the files.
        var isAtRest = IsAtRest(service);
        return new MountUser(claim, service, mount, isAtRest && mode == BackupMode.Command ? BackupMode.Pause : mode)
        {
            IsGuest = isGuest,
        };
    }

    /// <summary>The users of all stored claims that tie data to a node, and the writers of global services.</summary>
    public static List<MountUser> AllIn(StoreView view) =>
    [
        .. view.All<VolumeClaim>().Where(claim => claim.Role != Role.Unpinned).Select(claim => Of(view, claim)),
        .. GlobalMounts.WritersIn(view),
    ];

    public static bool IsAtRest(Service service) => service.IsStopped() || service.Spec.Replicated is { Replicas: 0 };

    /// <summary>Whether a deployer's service mounts a volume by a grant, even by one that has been removed.</summary>
    public static bool IsGuestOf(StoreView view, Service service, string source)
    {
        if (service.Owner.Length == 0 || LocalMounts.IsBind(source))
        {
            return false;
        }

        var grants = view.GrantsOf(service.Owner);
        var isOfOthers = view.LocalVolumes.ClaimsOf(source)
            .Any(claim => view.FindByName<Service>(claim.Service) is { } other && other.Owner != service.Owner);
        return !grants.OwnedVolumes.Contains(source) && (grants.Cover(GrantKind.Volume, source) || isOfOthers);
    }

    public static List<MountUser> InOrder(IEnumerable<MountUser> users) =>
    [
        .. users
            .OrderBy(user => user.Mount is null)
            .ThenBy(user => user.IsGuest)
            .ThenBy(user => user.Source.Length)
            .ThenBy(user => GlobalMounts.IsOfNode(user.Claim.Id))
            .ThenBy(user => user.Claim.Role)
            .ThenBy(user => user.Claim.Service, StringComparer.Ordinal)
            .ThenBy(user => user.Claim.Slot),
    ];

    public static List<Service> ServicesOf(IEnumerable<MountUser> users) =>
        [.. users.Where(user => user.Mount is not null).Select(user => user.Service!).DistinctBy(s => s.Id)];
}

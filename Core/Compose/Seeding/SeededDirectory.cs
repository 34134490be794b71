using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Seeding;

/// <summary>A directory of a project that has a volume, or gets one. Pure.</summary>
/// <param name="Name">Its path in the project.</param>
/// <param name="Source">Its absolute path.</param>
/// <param name="Volume">The volume's name.</param>
/// <param name="Mounts">The mounts of it, and of what is inside it.</param>
/// <param name="Deployed">The project's deployed services.</param>
internal sealed record SeededDirectory(
    string Name, string Source, string Volume, IReadOnlyList<BindMount> Mounts, IReadOnlyList<ServiceSpec> Deployed)
{
    /// <summary>A service whose profile is not enabled mounts it writable.</summary>
    public bool HasDisabledWriter { get; init; }

    public IEnumerable<string> Users => Mounts.Select(mount => mount.Service.Annotations.Name).Distinct();

    /// <summary>A deployed service mounts the volume.</summary>
    public bool IsMounted => Deployed.Any(spec => MountsOf(spec).Any());

    /// <summary>The deployed services that can write to the volume.</summary>
    public IEnumerable<string> Writers =>
        Deployed.Where(spec => MountsOf(spec).Any(mount => !mount.Readonly)).Select(spec => spec.Annotations.Name);

    /// <summary>A deployed service has a read-only copy in the place of the volume.</summary>
    public bool IsShipped => Mounts.Any(mount => Deployed
        .Where(spec => spec.Annotations.Name == mount.Service.Annotations.Name)
        .SelectMany(spec => spec.Task.Container?.Secrets ?? [])
        .Any(secret => ShippedArchive.Of(secret) == new ShippedArchive(IsSeed: false, mount.Mount.Target)));

    /// <summary>No service can write to it once these services are deployed.</summary>
    public bool IsReadOnlyAfter(IEnumerable<string> services) =>
        !HasDisabledWriter && Mounts.All(mount => mount.Mount.Readonly) && !Writers.Except(services).Any();

    private IEnumerable<Mount> MountsOf(ServiceSpec spec) =>
        spec.Task.Container?.Mounts.Where(mount => mount.Source == Volume) ?? [];
}

/// <summary>How the files of a <see cref="SeededDirectory"/> reach the tasks.</summary>
internal enum SeedDelivery
{
    /// <summary>They get the volume as it is.</summary>
    Keep,

    /// <summary>The volume gets the changed files, and the services a new seed.</summary>
    Reseed,

    /// <summary>They get a read-only copy, and the volume is left unused.</summary>
    Ship,
}

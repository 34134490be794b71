using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The services that a rehearsal starts.</summary>
public sealed class RehearsalScope
{
    private const string Flag = "--rehearse";

    private readonly HashSet<string> _names;

    private RehearsalScope(List<Service> services)
    {
        Services = services;
        _names = services.Select(NameOf).ToHashSet(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>In the order of their names.</summary>
    public IReadOnlyList<Service> Services { get; }

    /// <summary>The services with these names, and those of the stacks with these names.</summary>
    /// <exception cref="FormatException">A name is unknown, or a service must not run in a rehearsal.</exception>
    public static RehearsalScope Of(StoreView backup, IEnumerable<string> names)
    {
        var all = backup.All<Service>().Where(service => !service.PendingDelete).ToList();
        var services = names.SelectMany(name => Find(all, name))
            .DistinctBy(service => service.Id)
            .OrderBy(NameOf, StringComparer.Ordinal)
            .ToList();
        foreach (var service in services)
        {
            if (service.Spec.Task?.Container?.Mounts.FirstOrDefault(IsShared) is { } mount)
            {
                throw new FormatException(
                    $"{Flag}: service {NameOf(service)} mounts a volume at {mount.Target} that is not local, "
                    + "so it could change the real cluster's data; name only other services");
            }
        }

        return new RehearsalScope(services);
    }

    /// <summary>A service's name.</summary>
    public static string NameOf(Service service)
    {
        return service.Spec.Annotations.Name;
    }

    internal bool Includes(Service service) => _names.Contains(NameOf(service));

    internal bool Includes(VolumeClaim claim) => _names.Contains(claim.Service);

    private static IEnumerable<Service> Find(List<Service> all, string name)
    {
        if (all.Find(service => NameOf(service).Equals(name, StringComparison.OrdinalIgnoreCase)) is { } named)
        {
            if (named.Spec.Schedule is not null)
            {
                throw new FormatException($"{Flag}: {name} is a scheduled job, and a rehearsal runs no schedule");
            }

            return [named];
        }

        var stack = all.FindAll(service => StackLabels.BelongsTo(name, service.Spec.Annotations));
        if (stack.Count == 0)
        {
            throw new FormatException($"{Flag}: the backup has no service or stack \"{name}\"");
        }

        return stack.Where(service => service.Spec.Schedule is null);
    }

    private static bool IsShared(Mount mount)
    {
        var driver = mount.VolumeOptions?.DriverConfig;
        return mount.Type == Mount.Types.Type.Cluster
            || (mount.Type == Mount.Types.Type.Volume && !LocalMounts.IsLocalDriver(driver?.Name, driver?.Options));
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Limits a restore or an undo to the services and volumes of --only. Pure.</summary>
internal static class RestoreFilter
{
    private const int MaxListed = 20;

    /// <summary>The items that the names mean; all if there is no name.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="names">Of services, volumes or bind mounts, with or without their project's prefix.</param>
    /// <param name="items">All that the command would take.</param>
    /// <param name="volumeOf">An item's volume or path.</param>
    /// <param name="usersOf">The services that mount an item.</param>
    /// <exception cref="UseCaseException">A name means none of them, or a manager is too old.</exception>
    public static List<T> Apply<T>(
        StoreView view,
        IReadOnlyList<string> names,
        List<T> items,
        Func<T, string> volumeOf,
        Func<T, IEnumerable<Service>> usersOf)
    {
        if (names.Count == 0)
        {
            return items;
        }

        ManagerCapabilities.Require(view, NodeCapabilities.PartialRestores);
        foreach (var name in names.Where(name => !items.Exists(item => Means(name, item))))
        {
            var volumes = items.Select(volumeOf).Distinct().Take(MaxListed).DefaultIfEmpty("there is none");
            throw UseCaseException.Invalid(
                $"--only: \"{name}\" must be one of its volumes or bind mounts, or a service that mounts one: "
                + string.Join(", ", volumes));
        }

        return items.FindAll(item => names.Any(name => Means(name, item)));

        bool Means(string name, T item) =>
            IsPath(name, volumeOf(item)) || usersOf(item).Any(user => IsName(name, volumeOf(item), user));
    }

    // A Compose file has the paths below its directory as "./uploads".
    private static bool IsPath(string name, string volume) =>
        name.StartsWith("./", StringComparison.Ordinal)
            ? volume.EndsWith(LocalMounts.Normalize(name[1..]), StringComparison.Ordinal)
            : volume == LocalMounts.Normalize(name);

    private static bool IsName(string name, string volume, Service user)
    {
        var qualified = $"{ProblemObjects.StackOf(user)}_{name}";
        var service = user.Spec.Annotations.Name;
        return volume == qualified
            || service.Equals(name, StringComparison.OrdinalIgnoreCase)
            || service.Equals(qualified, StringComparison.OrdinalIgnoreCase);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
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
    /// <exception cref="UseCaseException">A name means none of them.</exception>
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

        foreach (var name in names.Where(name => !items.Exists(item => Means(name, item))))
        {
            var volumes = items.Select(volumeOf).Distinct().Take(MaxListed).DefaultIfEmpty("there is none");
            throw UseCaseException.Invalid(
                $"--only: \"{name}\" must be one of its volumes or bind mounts, or a service that mounts one: "
                + string.Join(", ", volumes));
        }

        return items.FindAll(item => names.Any(name => Means(name, item)));

        bool Means(string name, T item) =>
            IsPath(name, item) || usersOf(item).Any(user => IsName(name, volumeOf(item), user));

        // A Compose file has the paths below its directory as "./uploads".
        bool IsPath(string name, T item)
        {
            if (!name.StartsWith("./", StringComparison.Ordinal))
            {
                return volumeOf(item) == LocalMounts.Normalize(name);
            }

            var directory = usersOf(item).Select(user => ProjectPins.DirectoryOf(view, user)).OfType<string>();
            return volumeOf(item) == Resolve(name, directory.FirstOrDefault(), items.Select(volumeOf));
        }
    }

    /// <summary>The path that "./name" means; null for none.</summary>
    /// <param name="name">The relative path.</param>
    /// <param name="directory">The project's. If it is unknown, the shortest path with that ending is meant.</param>
    /// <param name="paths">Those of the project's volumes.</param>
    internal static string? Resolve(string name, string? directory, IEnumerable<string> paths)
    {
        var ending = LocalMounts.Normalize(name[1..]);
        return directory is null
            ? paths.Where(path => path.EndsWith(ending, StringComparison.Ordinal)).MinBy(path => path.Length)
            : LocalMounts.Normalize(directory.TrimEnd('/') + ending);
    }

    private static bool IsName(string name, string volume, Service user)
    {
        var qualified = $"{ProblemObjects.StackOf(user)}_{name}";
        var service = user.Spec.Annotations.Name;
        var isBoundVolume = (user.Spec.Task.Container?.Mounts ?? [])
            .Where(mount => mount.Source == name || mount.Source == qualified)
            .Any(mount => LocalMounts.Normalize(LocalMounts.BoundDirectoryOf(mount) ?? "") == volume);
        return volume == qualified
            || isBoundVolume
            || service.Equals(name, StringComparison.OrdinalIgnoreCase)
            || service.Equals(qualified, StringComparison.OrdinalIgnoreCase);
    }
}

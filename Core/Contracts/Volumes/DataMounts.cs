using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Contracts;

/// <summary>Which mounts of a spec are for data, whatever they contain at present (VOL-30). Pure.</summary>
internal static class DataMounts
{
    /// <summary>The last change of a directory that has files, none of which is data.</summary>
    public const long OnlyBuiltFiles = -1;

    /// <summary>The last change of such a directory while files come and go, when it counts as data.</summary>
    public const long UnsettledFiles = -2;

    private static readonly string[] ScratchRoots = ["/run/", "/var/run/", "/var/lock/", "/var/log/", "/dev/shm/"];

    private static readonly string[] ScratchNames =
        ["tmp", "temp", "cache", ".cache", "node_modules", "__pycache__", ".venv", ".next"];

    /// <summary>Whether a container's path is, by convention, for files that need not last.</summary>
    public static bool IsScratch(string target)
    {
        var path = $"{LocalMounts.Normalize($"/{target}")}/";
        return Array.Exists(ScratchRoots, root => path.StartsWith(root, StringComparison.Ordinal))
            || path.Split('/').Intersect(ScratchNames).Any();
    }

    public static IEnumerable<Mount> Of(TaskSpec? spec, bool isJob = false)
    {
        if (spec?.Container is not { } container || spec.Placement?.VolumeAffinity == VolumeAffinity.None)
        {
            return [];
        }

        return container.Mounts.Where(mount => !mount.Readonly && IsStored(mount) && !IsDisposable(spec, mount, isJob));
    }

    /// <summary>Whether a task can do without what the mount contains.</summary>
    public static bool IsDisposable(TaskSpec spec, Mount mount, bool isJob)
    {
        // Monitoring tools bind the root directory.
        if (IsScratch(mount.Target) || LocalMounts.Normalize(mount.Source) == "/")
        {
            return true;
        }

        if (!AnonymousVolumes.IsAnonymous(mount))
        {
            return false;
        }

        // A nightly dump must not wait for a dead node because its image declares a volume.
        var runsOnce = isJob || spec.Project is { IsMigration: true };
        return runsOnce || DatabaseSpecs.KindOf(spec.Container) == DatabaseKind.Redis;
    }

    public static string TargetOf(Mount mount) => LocalMounts.Normalize($"/{mount.Target}");

    // A volume without a name ends with its container.
    private static bool IsStored(Mount mount)
    {
        var isVolume = mount is { Type: Mount.Types.Type.Volume or Mount.Types.Type.Cluster, Source.Length: > 0 };
        var isInMemory = mount.VolumeOptions?.DriverConfig?.Options.GetValueOrDefault("type") == "tmpfs";
        return (isVolume && !isInMemory) || LocalMounts.IsLocal(mount);
    }
}

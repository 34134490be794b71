using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;

namespace SwarmOrleans.Control.Backups;

/// <summary>Which bind mounts hold data, where they are bound, and which of them backups cover. Pure.</summary>
internal static class BindMounts
{
    // What monitoring tools mount. An application can have data below the first kind, and not below the second.
    private static readonly string[] SystemDirectories = ["/", "/etc", "/tmp", "/usr", "/var", "/var/lib", "/var/log"];

    private static readonly string[] SystemTrees =
    [
        "/boot", "/etc/group", "/etc/hostname", "/etc/hosts", "/etc/machine-id", "/etc/os-release", "/etc/passwd",
        "/etc/resolv.conf", "/etc/ssl/certs", "/lib/modules", "/tmp/.X11-unix", "/usr/lib/modules",
        "/usr/share/zoneinfo", "/var/lib/containerd", "/var/lib/docker", "/var/log/journal",
    ];

    /// <summary>A spec's bind mounts, writable or not, without sockets and system paths.</summary>
    public static IEnumerable<Mount> Of(ServiceSpec spec) =>
        (spec.Task?.Container?.Mounts ?? []).Where(m => m.Type == Mount.Types.Type.Bind && IsData(m.Source));

    /// <summary>Whether the settings include bind mounts. Targets of old versions have no value.</summary>
    public static bool CoversBindMounts(this BackupSettings? settings) =>
        settings is not { HasBindMounts: true, BindMounts: false };

    /// <summary>Those of the users that write to a path, or that did.</summary>
    public static IEnumerable<MountUser> WritersAmong(IEnumerable<MountUser> users) =>
        users.Where(user => IsData(user.Source));

    /// <summary>The slots that only read a path. They have no claims, so each gets one that is not stored.</summary>
    public static IEnumerable<MountUser> ReadersIn(StoreView view)
    {
        foreach (var service in view.All<Service>().Where(service => !service.PendingDelete))
        {
            var spec = service.ActiveSpec();
            foreach (var mount in Of(spec).Where(mount => mount.Readonly))
            {
                var mode = BackupLabels.ModeOf(spec, mount) == BackupMode.Off ? BackupMode.Off : BackupMode.Live;
                foreach (var (slot, nodeId) in PlacesOf(view, service))
                {
                    var node = view.Find<Node>(nodeId)?.Description;
                    var source = LocalMounts.SourceOf(mount, MountFacts.SampleOf(service, slot), node);
                    var claim = new VolumeClaim
                    {
                        Id = VolumeClaim.IdOf(spec.Annotations.Name, slot, source),
                        Volume = source,
                        NodeId = nodeId,
                        Service = spec.Annotations.Name,
                        Slot = slot,
                        Role = Role.Follower,
                    };
                    yield return new MountUser(claim, service, mount, mode);
                }
            }
        }
    }

    /// <summary>Why the source is not backed up for the sake of this user.</summary>
    public static BackupGap GapOf(StoreView view, MountUser user)
    {
        if (user is not { Service: { } service, Mount: { } mount })
        {
            return BackupGap.Unmounted;
        }

        var observed = view.LocalVolumes.Copy(user.Claim.NodeId, user.Claim.Volume)?.Source;
        if (user.Mode == BackupMode.Off || observed is { IsSpecial: true })
        {
            return user.Mode == BackupMode.Off ? BackupGap.OptedOut : BackupGap.NoData;
        }

        if (mount is { Readonly: true, Type: Mount.Types.Type.Bind })
        {
            var isOnEveryNode = service.IsPerNode() && ProjectPins.NodeOf(service) is null;
            return !isOnEveryNode && IsAskedFor(view, user) ? BackupGap.None : BackupGap.NoData;
        }

        if (IsAskedFor(view, user))
        {
            return BackupGap.None;
        }

        if (DataMounts.IsScratch(mount.Target))
        {
            return BackupGap.NoData;
        }

        return observed is { IsShared: true } ? BackupGap.SharedFileSystem : BackupGap.None;
    }

    /// <summary>Whether the source is in its project's directory, or a label names it.</summary>
    public static bool IsAskedFor(StoreView view, MountUser user)
    {
        if (user is not { Service: { } service, Mount: { } mount })
        {
            return false;
        }

        var isInProject = ProjectPins.DirectoryOf(view, service) is { } directory
            && MountFacts.IsWithin(user.Source, directory);
        return isInProject || BackupLabels.IsNamed(service.ActiveSpec(), mount);
    }

    private static bool IsData(string source)
    {
        var path = LocalMounts.Normalize(source);
        return LocalMounts.IsLocal(new Mount { Type = Mount.Types.Type.Bind, Source = path })
            && !SystemDirectories.Contains(path)
            && !SystemTrees.Any(tree => MountFacts.IsWithin(path, tree));
    }

    // A pin also holds while there is no task, as before a job's first run or after the loss of the node.
    private static IEnumerable<(ulong Slot, string NodeId)> PlacesOf(StoreView view, Service service)
    {
        var replicas = service.Spec.Replicated?.Replicas ?? 1;
        var latest = view.Tasks.OfService(service.Id)
            .Where(task => task.NodeId.Length > 0 && task.Observed() != TaskState.Rejected)
            .Where(task => task.IsWanted() || task.Slot <= Math.Max(replicas, 1))
            .OrderByDescending(task => task.Meta.CreatedAt)
            .ThenBy(task => task.Id, StringComparer.Ordinal)
            .Select(task => (task.Slot, task.NodeId));
        if (ProjectPins.NodeOf(service) is { } pinned)
        {
            return latest.Select(place => place.Slot).Where(slot => slot > 1).Append(1UL).Distinct()
                .Select(slot => (slot, pinned));
        }

        return service.IsPerNode() ? latest.Distinct() : latest.DistinctBy(place => place.Slot);
    }
}

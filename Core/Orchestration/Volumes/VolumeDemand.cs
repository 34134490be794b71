using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Templates;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>The claims that a task in a numbered slot needs.</summary>
/// <param name="Task">The task.</param>
/// <param name="Policy">Its affinity, never <see cref="VolumeAffinity.Default"/>.</param>
/// <param name="Volumes">Volume names and bind paths, each with the role of its claim.</param>
internal sealed record VolumeDemand(SwarmTask Task, VolumeAffinity Policy, IReadOnlyList<(string Name, Role Role)> Volumes)
{
    public string Service => Task.ServiceAnnotations?.Name ?? "";

    public string SlotName => string.Create(CultureInfo.InvariantCulture, $"{Service}.{Task.Slot}");

    public static VolumeDemand Of(SwarmTask task, Cluster? cluster)
    {
        var policy = PolicyOf(task.Spec, cluster, isJob: task.JobIteration is not null);
        var volumes = (task.Spec?.Container?.Mounts ?? []).Where(LocalMounts.IsLocal).GroupBy(mount => StableSource(mount, task)).Where(g => g.Key.Length > 0)
            .Select(g => (g.Key, RoleOf(task, policy, g)));
        return new VolumeDemand(task, policy, [.. volumes]);
    }

    public static VolumeAffinity PolicyOf(TaskSpec? spec, Cluster? cluster, bool isJob = false)
    {
        var policy = ConfiguredPolicyOf(spec, cluster);
        var local = spec?.Container?.Mounts.Where(LocalMounts.IsLocal).ToList() ?? [];
        var hasOnlyScratch = local.Count > 0 && local.TrueForAll(mount => IsOptional(spec!, mount, isJob));
        return policy == VolumeAffinity.Require && hasOnlyScratch ? VolumeAffinity.Prefer : policy;
    }

    /// <summary>The task may start without this volume's data, even if it requires that of its others.</summary>
    /// <param name="volume">The volume or bind path.</param>
    /// <param name="copy">The copy that the task would wait for; null if that is not known.</param>
    public bool IsOptional(string volume, VolumeCopy? copy = null) => HasNoData(volume, copy)
        || MountsOf(volume).All(mount => IsOptional(Task.Spec, mount, Task.JobIteration is not null));

    /// <summary>A task that starts on another node loses nothing by leaving this copy.</summary>
    public bool HasNoData(string volume, VolumeCopy? copy) => MountsOf(volume).All(mount => HasNoData(mount, copy));

    private static bool HasOwnPolicy(TaskSpec spec) => spec.Placement is { VolumeAffinity: not VolumeAffinity.Default };

    // A service that sets a policy means it for all its named volumes and bind mounts.
    private static bool IsOptional(TaskSpec spec, Mount mount, bool isJob) =>
        DataMounts.IsDisposable(spec, mount, isJob) && (AnonymousVolumes.IsAnonymous(mount) || !HasOwnPolicy(spec));

    private bool HasNoData(Mount mount, VolumeCopy? copy)
    {
        if (AnonymousVolumes.IsAnonymous(mount))
        {
            return DataMounts.IsScratch(mount.Target) || copy is { IsUnwritten: true };
        }

        var isOnAllNodes = copy is { Source.IsShared: true };
        return !HasOwnPolicy(Task.Spec) && (isOnAllNodes || DataMounts.IsDisposable(Task.Spec, mount, isJob: false));
    }

    // A name that depends on the node has no claim, and so is never left behind.
    private IEnumerable<Mount> MountsOf(string volume) =>
        Task.Spec.Container.Mounts.Where(mount => StableSource(mount, Task) == volume);

    private static Role RoleOf(SwarmTask task, VolumeAffinity policy, IEnumerable<Mount> mounts)
    {
        var isScratch = task.Spec.Project is { IsMigration: true } && mounts.All(AnonymousVolumes.IsFromImage);
        if (policy == VolumeAffinity.None || isScratch)
        {
            return Role.Unpinned;
        }

        return task.JobIteration is not null || mounts.All(mount => mount.Readonly) ? Role.Follower : Role.Writer;
    }

    public static VolumeAffinity ConfiguredPolicyOf(TaskSpec? spec, Cluster? cluster) =>
        spec?.Placement is { VolumeAffinity: not VolumeAffinity.Default and var own } ? own
        : cluster?.Spec is { VolumeAffinity: not VolumeAffinity.Default and var inherited } ? inherited
        : VolumeAffinity.Require;

    public string ClaimId(string volume) => VolumeClaim.IdOf(Service, Task.Slot, volume);

    public VolumeClaim ClaimOn(string nodeId, string volume, Role role) =>
        new() { Id = ClaimId(volume), Volume = volume, NodeId = nodeId, Service = Service, Slot = Task.Slot, Role = role };

    // Empty for a name that depends on the node or on the task's id: the slot's next task would not mount it.
    private static string StableSource(Mount mount, SwarmTask task)
    {
        return !TextTemplate.HasActions(mount.Source) ? mount.Source : Expand("a") is var name && name == Expand("b") ? name : "";

        string Expand(string id) => LocalMounts.SourceOf(
            mount,
            new SwarmTask { Id = id, NodeId = id, Slot = task.Slot, ServiceId = task.ServiceId, Spec = task.Spec, ServiceAnnotations = task.ServiceAnnotations },
            new NodeDescription { Hostname = id, Platform = new Platform { Architecture = id, Os = id } });
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Which of a service's mounts hold data, and where that data is (VOL-30). Pure.</summary>
/// <param name="service">A stored service, or what its stack remembers of a removed one.</param>
internal sealed class ServiceData(Service service)
{
    public Service Service => service;

    public required IReadOnlyCollection<SwarmTask> Tasks { get; init; }

    public IReadOnlyCollection<VolumeClaim> Claims { get; init; } = [];

    public required Cluster? Cluster { get; init; }

    public required Func<string, Node?> FindNode { get; init; }

    /// <summary>Read only for a global service, which has no claims.</summary>
    public Func<IEnumerable<Node>> AllNodes { get; init; } = () => [];

    /// <summary>Finds a copy by its node's ID and its volume.</summary>
    public required Func<string, string, VolumeCopy?> FindCopy { get; init; }

    /// <summary>The mounts that are for data, even if they have none yet.</summary>
    public IEnumerable<Mount> Candidates =>
        VolumeDemand.ConfiguredPolicyOf(service.Spec.Task, Cluster) == VolumeAffinity.None
            ? []
            : DataMounts.Of(service.Spec.Task, service.IsJob());

    /// <summary>The mounts that hold data.</summary>
    public IEnumerable<Mount> Mounts => Candidates.Where(HoldsData);

    public static ServiceData Of(Workspace work) => new(work.Service)
    {
        Tasks = work.Tasks,
        Cluster = work.Cluster,
        FindNode = work.FindNode,
        FindCopy = (nodeId, volume) =>
            work.VolumeRows(volume).OfType<VolumeCopy>().FirstOrDefault(copy => copy.NodeId == nodeId),
    };

    /// <summary>The nodes on which a local mount has been used, each with the name that it has there.</summary>
    public List<(string NodeId, string Volume)> PlacesOf(Mount mount)
    {
        var claimed = Claims.Where(claim => claim.Volume == NameOf(mount, claim.Slot, claim.NodeId))
            .Select(claim => (claim.NodeId, claim.Volume));
        var used = StartedOn(mount).Where(task => FindNode(task.NodeId) is not null)
            .Select(task => (task.NodeId, LocalMounts.SourceOf(mount, task, FindNode(task.NodeId)!.Description)));
        var perNode = (service.IsPerNode() ? AllNodes() : [])
            .Select(node => (NodeId: node.Id, Volume: NameOf(mount, slot: 0, node.Id)))
            .Where(place => FindCopy(place.NodeId, place.Volume) is not null);
        return [.. claimed.Concat(used).Concat(perNode).Distinct().Order()];
    }

    /// <summary>Whether a task has written to a mount. Files that were put there for it do not count.</summary>
    public bool HasWritten(Mount mount) => HoldsData(mount) && !PlacesOf(mount).Exists(
        place => FindCopy(place.NodeId, place.Volume) is { ExpectedSource.IsWritten: false });

    private bool HoldsData(Mount mount)
    {
        if (!LocalMounts.IsLocal(mount))
        {
            // Nothing tells what a network share or a plugin's volume contains.
            return service.Meta is null || StartedOn(mount).Any();
        }

        return HasUnsavedKeys(mount) || PlacesOf(mount).Exists(place => HoldsData(mount, place.NodeId, place.Volume));
    }

    private bool HoldsData(Mount mount, string nodeId, string volume)
    {
        if (FindCopy(nodeId, volume) is { } copy)
        {
            return copy.HoldsData();
        }

        var node = FindNode(nodeId);
        if (node is null || node.Description?.RunsProcesses() == true)
        {
            return node is null;
        }

        // A stock engine reports nothing, and nor does an agent that cannot see its machine's directories.
        var tasks = StartedOn(mount).Where(task => task.NodeId == nodeId);
        return node.RunsSwarmd() ? LocalMounts.IsBind(volume) && tasks.Any(task => task.IsServing()) : tasks.Any();
    }

    // Redis may write its first file only when it stops.
    private bool HasUnsavedKeys(Mount mount)
    {
        var container = service.Spec.Task.Container;
        var directory = DatabaseSpecs.DataOf(container, DatabaseKind.Redis) ?? "/data";
        return DatabaseSpecs.KindOf(container) == DatabaseKind.Redis
            && DatabaseSpecs.IsWithin(directory, mount.Target)
            && StartedOn(mount).Any(task => task.IsServing());
    }

    private IEnumerable<SwarmTask> StartedOn(Mount mount) => Tasks
        .Where(task => task.Status?.Container?.ContainerId.Length > 0 || task.Observed() == TaskState.Running)
        .Where(task => task.Observed() is >= TaskState.Starting and not TaskState.Rejected)
        .Where(task => task.Spec.Container?.Mounts.Any(other => other.Source == mount.Source) == true);

    private string NameOf(Mount mount, ulong slot, string nodeId)
    {
        var sample = new SwarmTask
        {
            ServiceId = service.Id,
            ServiceAnnotations = service.Spec.Annotations,
            Spec = service.Spec.Task,
            Slot = slot,
            NodeId = nodeId,
        };
        return LocalMounts.SourceOf(mount, sample, FindNode(nodeId)?.Description);
    }
}

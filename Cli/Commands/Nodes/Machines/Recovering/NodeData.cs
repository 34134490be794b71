using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The volumes, bound files and WAL on lost nodes, with their backups.</summary>
internal sealed class NodeData(
    List<Node> lost, IReadOnlyList<LocalVolume> volumes, ListBackupsResponse backups, IReadOnlyList<Service> services)
{
    private IReadOnlyList<SwarmTask> Tasks { get; init; } = [];

    public static async Task<NodeData> ReadAsync(SwarmAccess swarm, List<Node> lost)
    {
        var volumes = await new LocalVolumeControl.LocalVolumeControlClient(swarm.Manager)
            .ListLocalVolumesAsync(new ListLocalVolumesRequest(), swarm.Options);
        var backups = await new BackupControl.BackupControlClient(swarm.Manager)
            .ListBackupsAsync(new ListBackupsRequest(), swarm.Options);
        var services = await swarm.Control.ListServicesAsync(new ListServicesRequest(), swarm.Options);
        var onLostNodes = new ListTasksRequest { Filters = new() { NodeIds = { lost.Select(node => node.Id) } } };
        var tasks = await swarm.Control.ListTasksAsync(onLostNodes, swarm.Options);
        return new NodeData(lost, volumes.Volumes, backups, services.Services) { Tasks = tasks.Tasks };
    }

    /// <summary>A sentence for each volume or path of a node; none if it holds no data.</summary>
    public List<string> Of(Node node)
    {
        var own = volumes.Where(volume => volume.NodeId == node.Id).ToList();
        var covered = backups.Backups
            .Where(info => info.NodeName == Lookup.NameOf(node) && info.RecoveryPoint is not null)
            .ToList();
        var names = own.Select(volume => volume.Name)
            .Union(covered.Select(info => info.Volume))
            .Except(covered.SelectMany(info => info.NestedPaths));

        // A server that has survived still has those commits.
        var received = backups.Backups
            .Where(info => info.ReceiverIds.Contains(node.Id) && !covered.Contains(info))
            .Where(info => lost.Exists(other => Lookup.NameOf(other) == info.NodeName))
            .Select(info => $"the newest commits of {info.Volume}");

        // Read-only bound files have no claim, and a removed node's ID never returns.
        var pinned = services
            .Where(service => service.Spec.Task?.Placement?.Constraints.Contains($"node.id=={node.Id}") == true)
            .Select(service => $"the files of service {service.Spec.Annotations.Name}, which runs only there");

        // Outside a Compose project, only the task knows of an anonymous volume.
        var anonymous = Tasks
            .Where(task => task.NodeId == node.Id && task.Spec.Project is null)
            .Where(task => AnonymousMounts.PathsOf(task).Any())
            .Select(task => $"an anonymous volume of service {task.ServiceAnnotations?.Name}, which has no backup")
            .Distinct();
        var held = names.Order(StringComparer.Ordinal).Select(name => $"{name}, {FateOf(name)}");
        return [.. held, .. received, .. pinned, .. anonymous];

        string FateOf(string name) => covered.Find(info => info.Volume == name) switch
        {
            { RecoveryPoint.Time: not null } info when lost.Exists(other => info.ReceiverIds.Contains(other.Id)) =>
                "whose backups lack the commits since their last upload",
            { RecoveryPoint.Time: { } time } => $"whose backups reach {time.ToDateTimeOffset():u} or later",
            _ when own.Exists(v => v.Name == name && v.State == LocalVolume.Types.State.Stale) => "an old copy",
            _ => "which has no backup",
        };
    }
}

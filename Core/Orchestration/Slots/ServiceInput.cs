using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>The read-only input of a service reconciliation.</summary>
public sealed class ServiceInput
{
    /// <summary>The service; null when it has been removed.</summary>
    public required Service? Service { get; init; }

    /// <summary>Id of the service.</summary>
    public required string ServiceId { get; init; }

    /// <summary>What the last decision remembered; null at the first.</summary>
    public ServiceProgress? Progress { get; init; }

    /// <summary>The cluster's settings: history limit, default log driver.</summary>
    public Cluster? Cluster { get; init; }

    /// <summary>All tasks of the service, the history included.</summary>
    public required IReadOnlyCollection<SwarmTask> Tasks { get; init; }

    /// <summary>The node with that id, or null.</summary>
    public required Func<string, Node?> FindNode { get; init; }

    /// <summary>All nodes. Read only for services with one task per node.</summary>
    public required Func<IEnumerable<Node>> AllNodes { get; init; }

    /// <summary>The tasks of all services on that node. Asked about draining nodes and the targets of moves.</summary>
    public Func<string, IEnumerable<SwarmTask>> TasksOnNode { get; init; } = _ => [];

    /// <summary>The tasks of the service with that id. Called only for a global task on a draining node.</summary>
    public Func<string, IEnumerable<SwarmTask>> TasksOfService { get; init; } = _ => [];

    /// <summary>Finds the other service that holds a published port. Called only when a rollback changes ports.</summary>
    public PortHolder FindPortHolder { get; init; } = (_, _, _) => null;

    /// <summary>Whether a node's machine listens on a port. Called only when a port is chosen.</summary>
    public Func<PortConfig.Types.Protocol, uint, bool> HasListener { get; init; } = (_, _) => false;

    /// <summary>Why the service cannot have a spec's routes, or null. Called only for a rollback.</summary>
    public Func<ServiceSpec, string?> FindRouteConflict { get; init; } = _ => null;

    /// <summary>The network with that ID, or null. Called only for services with one task per node.</summary>
    public Func<string, Network?> FindNetwork { get; init; } = _ => null;

    /// <summary>The input of the service with that name, or null. Called only for a wait or a failed task.</summary>
    public Func<string, ServiceInput?> FindDependency { get; init; } = _ => null;

    /// <summary>The running release that it is a part of, or null. Called only for a failed task or a wait.</summary>
    public Func<Release?> FindRelease { get; init; } = () => null;

    /// <summary>The service with that id, or null. Called only for an update that needs other room.</summary>
    public Func<string, Service?> FindService { get; init; } = _ => null;

    /// <summary>The claims and copies of a local volume. Called only for such an update.</summary>
    public Func<string, IEnumerable<IStoreObject>> VolumeRows { get; init; } = _ => [];

    /// <summary>All cluster volumes. Read only for such an update, or a global task on a draining node.</summary>
    public Func<IEnumerable<Volume>> AllVolumes { get; init; } = () => [];

    /// <summary>Whether an operation has locked one of a task's local volumes; null while nothing is locked.</summary>
    public Func<SwarmTask, bool>? UsesLockedVolume { get; init; }

    /// <summary>Whether backups, and no other operation, have locked a task's local volumes.</summary>
    public Func<SwarmTask, bool> IsBeingBackedUp { get; init; } = _ => false;

    /// <summary>
    /// Whether an operator has given a task's slot its data on another node. Called only for lost tasks.
    /// </summary>
    public Func<SwarmTask, bool> HasLostItsClaim { get; init; } = _ => false;

    /// <summary>The time that the decision is made for.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>
    /// For how long the task with that id has been waited for, by a clock that does not jump (<see cref="ServiceDecision.AwaitedStops"/>). Who does not know
    /// leaves it to <see cref="Now"/>.
    /// </summary>
    public Func<string, TimeSpan> AwaitedFor { get; init; } = _ => TimeSpan.MaxValue;

    /// <summary>Ids for new tasks.</summary>
    public required IIdSource Ids { get; init; }
}

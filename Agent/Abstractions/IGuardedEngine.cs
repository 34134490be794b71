using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Abstractions;

/// <summary>What the volume guard needs of a container engine. Failures are <see cref="TaskException"/>s.</summary>
public interface IGuardedEngine
{
    /// <summary>Held, by a volume's name, from reading its identity until the managers' answer is stored.</summary>
    KeyedGate IdentityGate { get; }

    /// <summary>Shared by the guard and the node's reports of its volumes; null if the guard keeps its own.</summary>
    StoredGenerations? Generations => null;

    /// <summary>Set when the node has to report its volumes again; null if it reports none.</summary>
    AsyncSignal? ReportRequested => null;

    /// <summary>Null if the engine cannot tell what its containers run.</summary>
    IContainerPrograms? Programs => null;

    /// <summary>All containers that run, or are created and have not run yet.</summary>
    Task<IReadOnlyList<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken);

    /// <summary>A container in any state; null if it is gone.</summary>
    async Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken) =>
        (await ListContainersAsync(cancellationToken)).FirstOrDefault(container => container.Id == id);

    /// <summary>The engine's own node id if it is a swarm member; else empty.</summary>
    Task<string> GetMemberNodeIdAsync(CancellationToken cancellationToken);

    /// <summary>Stops a container and keeps it. Without a grace period, the container's own applies.</summary>
    Task StopContainerAsync(string id, TimeSpan? grace, CancellationToken cancellationToken);

    /// <summary>Whether a named volume exists, and its identity.</summary>
    Task<ObservedCopy> ObserveAsync(string volume, CancellationToken cancellationToken);

    /// <summary>A bind path, or the directory that a volume binds; null if there is none that can be read.</summary>
    Task<ObservedSource?> ObserveSourceAsync(string volume, CancellationToken cancellationToken) =>
        Task.FromResult<ObservedSource?>(null);

    /// <summary>Creates the directory of a source that was observed as missing.</summary>
    void CreateSource(string path) => throw new TaskException($"cannot create {path} on this node");

    /// <summary>Where this process finds the files of a volume or bind path; null if it cannot.</summary>
    Task<string?> LocateFilesAsync(string volume, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <summary>Sums up the data files of a task's mounts; null if they cannot be read.</summary>
    /// <param name="task">The task, its templates expanded.</param>
    /// <param name="before">Leaves out the files that were created or written since; null for none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    Task<ulong?> HashDataAsync(SwarmTask task, DateTimeOffset? before, CancellationToken cancellationToken) =>
        Task.FromResult<ulong?>(0);

    /// <summary>Stores an identity durably.</summary>
    /// <returns>False if the volume is gone, or does not have the update's previous identity.</returns>
    Task<bool> StoreIdentityAsync(IdentityUpdate update, CancellationToken cancellationToken);
}

/// <summary>A container of the engine, whoever has started it.</summary>
public sealed record EngineContainer
{
    /// <summary>The engine's id.</summary>
    public required string Id { get; init; }

    /// <summary>Its name, for messages.</summary>
    public required string Name { get; init; }

    /// <summary>Its swarm labels; null for a standalone container.</summary>
    public TaskLabels? Task { get; init; }

    /// <summary>
    /// It has swarm labels, but not the name that they give: it was renamed, or its image was committed from a task.
    /// </summary>
    public bool IsMislabelled { get; init; }

    /// <summary>Its Docker Compose project; empty for none.</summary>
    public string ComposeProject { get; init; } = "";

    /// <summary>It is from <c>docker compose run</c>, which <c>docker compose stop</c> leaves running.</summary>
    public bool IsComposeOneOff { get; init; }

    /// <summary>It has processes, even if they are paused.</summary>
    public bool IsRunning { get; init; }

    /// <summary>When it was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>
    /// The volume names and absolute host paths that it mounts writable, without sockets and system paths.
    /// </summary>
    public IReadOnlyList<string> Writes { get; init; } = [];
}

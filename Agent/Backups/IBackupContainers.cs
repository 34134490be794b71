using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>What backups do with the engine's containers. Failures are <see cref="TaskException"/>s.</summary>
internal interface IBackupContainers
{
    /// <summary>The containers that have a process and may write to one of the volumes.</summary>
    Task<IReadOnlyList<VolumeWriter>> WritersAsync(IReadOnlyList<string> volumes, CancellationToken cancellationToken);

    Task PauseAsync(string id, CancellationToken cancellationToken);

    /// <summary>Succeeds too if the container is not paused, or is gone.</summary>
    Task UnpauseAsync(string id, CancellationToken cancellationToken);

    /// <summary>Adds to a bind mount's copy what a paused container has in the journals of its SQLite files.</summary>
    /// <returns>The files that had one.</returns>
    Task<List<string>> AddJournalsAsync(string id, StagedVolume volume, CancellationToken cancellationToken);

    /// <summary>The command lines of a container's processes; none if the engine cannot tell.</summary>
    Task<IReadOnlyList<string>> ProcessesAsync(string id, CancellationToken cancellationToken);

    /// <summary>The running container of a task; null if it has none.</summary>
    Task<ContainerInspectResponse?> InspectTaskAsync(string taskId, CancellationToken cancellationToken);

    /// <summary>Starts a process in the running container of a task.</summary>
    Task<IExecChannel> ExecAsync(string taskId, ExecSpec spec, CancellationToken cancellationToken);
}

/// <summary>A container that may write to a volume. It is starting until its health check has a result.</summary>
internal sealed record VolumeWriter(string Id, string Name, bool IsPaused, bool IsStarting, string? TaskId = null);

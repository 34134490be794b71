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

    /// <summary>Fails unless the SQLite files in a bind mount's source have the commits of ended containers.</summary>
    Task RequireCommitsAsync(string source, CancellationToken cancellationToken);

    /// <summary>A SQLite file in a bind mount's source whose WAL is in a running container; null for none.</summary>
    Task<string?> FindFileWithWalAsync(string source, CancellationToken cancellationToken);

    /// <summary>Adds to a bind mount's copy what a paused container has in the journals of its SQLite files.</summary>
    /// <returns>The files that had one.</returns>
    Task<List<string>> AddJournalsAsync(string id, StagedVolume volume, CancellationToken cancellationToken);

    /// <summary>A container's processes; none if the engine cannot tell.</summary>
    Task<IReadOnlyList<WriterProcess>> ProcessesAsync(string id, CancellationToken cancellationToken);

    /// <summary>Whether a path of a container is in a volume, or in a bind mount's source.</summary>
    Task<bool> IsInAsync(string id, string path, string volume, CancellationToken cancellationToken);

    /// <summary>The running container of a task; null if it has none.</summary>
    Task<ContainerInspectResponse?> InspectTaskAsync(string taskId, CancellationToken cancellationToken);

    /// <summary>Starts a process in the running container of a task.</summary>
    Task<IExecChannel> ExecAsync(string taskId, ExecSpec spec, CancellationToken cancellationToken);
}

/// <summary>A container that may write to a volume. It is starting until its health check has a result.</summary>
internal sealed record VolumeWriter(string Id, string Name, bool IsPaused, bool IsStarting, string? TaskId = null);

/// <summary>A process of a container. Its working directory is null if this agent cannot see it.</summary>
internal sealed record WriterProcess(string CommandLine, string? Directory = null);

using System.Collections.Concurrent;
using System.Globalization;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using TaskState = SwarmOrleans.Contracts.TaskState;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Keeps the commits of SQLite files that are bound without their directory (BAK-133). A journal then is in the
/// container's layer. When the container has ended, the journal moves to the host and is applied there. Until it is,
/// no task starts on the file and no backup is made of it. One for the node.
/// </summary>
internal sealed class BoundDatabases(DockerClient client) : IDisposable
{
    private const int ShortIdLength = 12;

    private readonly SemaphoreSlim _gate = new(1);
    private readonly ConcurrentDictionary<string, FollowedTask> _tasks = new();

    // By service, the files that were moved under its container. Its successor may bind them at another path.
    private readonly ConcurrentDictionary<string, List<string>> _movedFiles = new();

    public static IEnumerable<string> WrittenPathsOf(SwarmTask task) => task.Spec.Container.Mounts
        .Where(mount => mount is { Type: Contracts.Mount.Types.Type.Bind, Readonly: false })
        .Select(mount => LocalMounts.Normalize(mount.Source));

    /// <summary>A task that has ended under an earlier agent is left alone: its file has been in use since.</summary>
    public void Follow(SwarmTask task)
    {
        if (task.Status is null or { State: <= TaskState.Running } && WrittenPathsOf(task).Any())
        {
            _tasks.TryAdd(task.Id, new FollowedTask(ServiceOf(task), [.. WrittenPathsOf(task).Where(File.Exists)]));
        }
    }

    public void Forget(SwarmTask task) => _tasks.TryRemove(task.Id, out _);

    /// <summary>Moves the journals of a task's container to the host if it has ended, and applies them.</summary>
    /// <param name="taskId">The task.</param>
    /// <param name="container">Its container.</param>
    /// <param name="mayRestart">A journal that fits, but cannot be applied now, stays for its next run.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TaskException">A journal is only in the container, which must stay.</exception>
    public async Task KeepCommitsAsync(
        string taskId, ContainerInspectResponse container, bool mayRestart, CancellationToken cancellationToken)
    {
        if (container.State is not { Running: false, Status: "exited" } state
            || !_tasks.TryGetValue(taskId, out var task)
            || task.MovedEnd == state.FinishedAt)
        {
            return;
        }

        var journals = new ContainerJournals(client, container);
        var moved = (container.Mounts ?? [])
            .Where(mount => task.HasLost(LocalMounts.Normalize(mount.Source)))
            .ToList();
        var databases = journals.Databases.Concat(moved).Where(mount => !journals.AreKept(mount)).ToList();
        if (databases.Count == 0 || (mayRestart && !journals.HasAllSources))
        {
            return;
        }

        await _gate.WaitAsync(cancellationToken);
        try
        {
            // A caller before this one may have moved them, and the container may run again.
            var now = await InspectAsync(container.ID, cancellationToken);
            var isSameEnd = now?.State is { Running: false } && now.State.FinishedAt == state.FinishedAt;
            if (!isSameEnd || task.MovedEnd == state.FinishedAt)
            {
                return;
            }

            if (moved.Count > 0)
            {
                _movedFiles[task.Service] = moved.ConvertAll(mount => mount.Source);
            }

            var hasMovedAll = true;
            foreach (var database in databases)
            {
                hasMovedAll &= await MoveAsync(container, database, mayRestart, cancellationToken);
            }

            if (hasMovedAll)
            {
                task.MovedEnd = state.FinishedAt;
            }
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Before each start of a task's container. The journals that it has itself stay there.</summary>
    /// <exception cref="TaskException">A file lacks commits. The message says where they are.</exception>
    public async Task RequireCommitsAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        foreach (var path in WrittenPathsOf(task).Concat(_movedFiles.GetValueOrDefault(ServiceOf(task), [])))
        {
            await RequireCommitsAsync(path, task.Id, cancellationToken);
        }

        _movedFiles.TryRemove(ServiceOf(task), out _);
    }

    /// <summary>Gives the SQLite files in a bind mount's source the commits of all containers that ended.</summary>
    /// <param name="source">A file or a directory.</param>
    /// <param name="startingTaskId">A task that needs none of the journals in its own container.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="TaskException">A file lacks commits. The message says where they are.</exception>
    public async Task RequireCommitsAsync(string source, string? startingTaskId, CancellationToken cancellationToken)
    {
        var places = new HashSet<string> { source };
        foreach (var listed in await MountingContainers.ListAsync(client, source, cancellationToken))
        {
            var files = new ContainerJournals(client, listed.ID, listed.Mounts ?? []).Databases
                .Select(mount => mount.Source)
                .Where(file => LocalMounts.Overlap(LocalMounts.Normalize(file), source))
                .ToList();
            places.UnionWith(files);
            var taskId = listed.TaskId() ?? "";
            var isFollowed = taskId != startingTaskId && _tasks.ContainsKey(taskId);
            var mayHaveJournal = isFollowed && files.Count > 0 && listed.State == "exited";
            if (mayHaveJournal && await InspectAsync(listed.ID, cancellationToken) is { } ended)
            {
                await KeepCommitsAsync(taskId, ended, mayRestart: false, cancellationToken);
            }
        }

        foreach (var place in places.Where(place => UnappliedJournal.Find(place).Count > 0))
        {
            await _gate.WaitAsync(cancellationToken);
            try
            {
                if (UnappliedJournal.ApplyAll(place) is { } obstacle)
                {
                    throw new TaskException(obstacle, isTemporary: true);
                }
            }
            finally
            {
                _gate.Release();
            }
        }
    }

    public void Dispose() => _gate.Dispose();

    private static string ServiceOf(SwarmTask task) => task.ServiceAnnotations?.Name ?? "";

    // False if the journal stays in the container.
    private async Task<bool> MoveAsync(
        ContainerInspectResponse container, MountPoint mount, bool mayRestart, CancellationToken cancellationToken)
    {
        var journals = new ContainerJournals(client, container);
        var database = VolumeFiles.RealPath(mount.Source) ?? mount.Source;
        var owner = container.ID[..ShortIdLength];
        var endedAt = DateTimeOffset.Parse(container.State!.FinishedAt, CultureInfo.InvariantCulture);
        UnappliedJournal? saved = null;
        try
        {
            if (await journals.ReadAsync(mount, SaveAsync, cancellationToken) is not { } entry)
            {
                return true;
            }

            if (mayRestart && saved!.Fits() && saved.FindObstacle() is not null)
            {
                File.Delete(saved.Location);
                return false;
            }

            if (journals.HasAllSources)
            {
                await journals.EmptyAsync(mount, entry, cancellationToken);
            }

            // The next start or backup reports what is left.
            UnappliedJournal.ApplyAll(database);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TaskException)
        {
            throw new TaskException(
                $"the last commits of the SQLite file {database} are still in container {owner}, which stays until "
                + $"they can be saved: {e.Message}",
                isTemporary: true,
                inner: e);
        }

        // An earlier attempt may have saved it already.
        async Task<bool> SaveAsync(string suffix, Stream content)
        {
            saved = new UnappliedJournal(database, database + suffix, owner);
            return File.Exists(saved.Location)
                || await SqliteFiles.WriteJournalAsync(saved.Location, content, endedAt, cancellationToken);
        }
    }

    private Task<ContainerInspectResponse?> InspectAsync(string id, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(
            () => client.Containers.InspectContainerAsync(id, cancellationToken).OrNullAsync(), isRepeated: true);

    /// <param name="service">The name of its service.</param>
    /// <param name="files">The single files that it bound when this agent took it up.</param>
    private sealed class FollowedTask(string service, List<string> files)
    {
        public string Service => service;

        /// <summary>The last end of its container whose journals have moved to the host.</summary>
        public string? MovedEnd { get; set; }

        public bool HasLost(string file) =>
            files.Contains(file) && !Path.Exists(file) && Directory.Exists(Path.GetDirectoryName(file));
    }
}

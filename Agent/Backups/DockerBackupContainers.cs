using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Containers through the Engine API.</summary>
internal sealed class DockerBackupContainers(DockerClient client, BoundDatabases databases, bool disablesExec)
    : IBackupContainers
{
    private const string TaskLabel = "com.docker.swarm.task.id";

    public async Task<IReadOnlyList<VolumeWriter>> WritersAsync(
        IReadOnlyList<string> volumes, CancellationToken cancellationToken)
    {
        var ids = new HashSet<string>();
        foreach (var volume in volumes)
        {
            ids.UnionWith(await MountingContainers.WritersAsync(client, volume, cancellationToken));
        }

        var writers = new List<VolumeWriter>();
        foreach (var container in await Task.WhenAll(ids.Select(id => InspectAsync(id, cancellationToken))))
        {
            if (container?.State is { Running: true, Restarting: false } state)
            {
                var isStarting = state.Health?.Status == "starting";
                var taskId = container.Config?.Labels?.FirstOrDefault(label => label.Key == TaskLabel).Value;
                writers.Add(
                    new VolumeWriter(container.ID, container.Name.TrimStart('/'), state.Paused, isStarting, taskId));
            }
        }

        return writers;
    }

    public Task PauseAsync(string id, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(() => client.Containers.PauseContainerAsync(id, cancellationToken));

    public async Task UnpauseAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            await Errors.TranslateAsync(() => client.Containers.UnpauseContainerAsync(id, cancellationToken));
        }
        catch (TaskException e) when (e.InnerException is DockerApiException)
        {
            // Engines differ in the status for a container that is not paused.
            if (await InspectAsync(id, cancellationToken) is { State.Paused: true })
            {
                throw;
            }
        }
    }

    public Task RequireCommitsAsync(string source, CancellationToken cancellationToken) =>
        databases.RequireCommitsAsync(source, startingTaskId: null, cancellationToken);

    public async Task<string?> FindFileWithWalAsync(string source, CancellationToken cancellationToken)
    {
        var containers = await MountingContainers.ListAsync(client, source, cancellationToken);
        foreach (var container in containers.Where(container => container.State is "running" or "paused"))
        {
            var journals = new ContainerJournals(client, container.ID, container.Mounts ?? []);
            foreach (var mount in journals.Databases.Where(mount => DatabaseSpecs.IsWithin(mount.Source, source)))
            {
                if (await journals.HasOwnWalAsync(mount, cancellationToken))
                {
                    return mount.Source;
                }
            }
        }

        return null;
    }

    public async Task<List<string>> AddJournalsAsync(
        string id, StagedVolume volume, CancellationToken cancellationToken)
    {
        var completed = new List<string>();
        var journals = new ContainerJournals(client, id, (await InspectAsync(id, cancellationToken))?.Mounts ?? []);
        foreach (var mount in journals.Databases.Where(mount => DatabaseSpecs.IsWithin(mount.Source, volume.Name)))
        {
            // A link in the copy must not lead out of it.
            var source = LocalMounts.Normalize(mount.Source);
            var copy = VolumeFiles.RealPath(volume.Copy) + source[volume.Name.Length..];
            if (VolumeFiles.RealPath(copy) == copy
                && await CopiedDatabases.CompleteAsync(journals, mount, copy, cancellationToken))
            {
                completed.Add(source);
            }
        }

        return completed;
    }

    public async Task<IReadOnlyList<WriterProcess>> ProcessesAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var listed = await Errors.TranslateAsync(
                () => client.Containers.ListProcessesAsync(id, new(), cancellationToken));
            var pid = listed.Titles?.IndexOf("PID") ?? -1;
            return
            [
                .. (listed.Processes ?? []).Select(columns =>
                    new WriterProcess(columns[^1], pid < 0 ? null : WorkingDirectoryOf(columns[pid], id))),
            ];
        }
        catch (TaskException e) when (e.InnerException is DockerApiException)
        {
            // It has exited meanwhile, or the engine's machine has no ps.
            return [];
        }
    }

    public async Task<bool> IsInAsync(string id, string path, string volume, CancellationToken cancellationToken)
    {
        var container = await new DockerContainerPrograms(client, isLocal: true).DescribeAsync(id, cancellationToken);
        var root = LocalMounts.IsBind(volume) ? VolumeFiles.RealPath(volume) ?? volume : volume;
        return container?.Locate(path) is { } files
            && (files.Volume == volume || DatabaseSpecs.IsWithin(files.Path, root));
    }

    public async Task<IExecChannel> ExecAsync(string taskId, ExecSpec spec, CancellationToken cancellationToken)
    {
        if (disablesExec)
        {
            throw new TaskException("backup and restore commands cannot run on a node with --disable-exec");
        }

        var id = await ContainerOfAsync(taskId, cancellationToken)
            ?? throw new TaskException($"task {taskId} has no running container", isTemporary: true);
        return await Errors.TranslateAsync(() => ExecProcess.StartAsync(client.Exec, id, spec, cancellationToken));
    }

    public async Task<ContainerInspectResponse?> InspectTaskAsync(string taskId, CancellationToken cancellationToken) =>
        await ContainerOfAsync(taskId, cancellationToken) is { } id ? await InspectAsync(id, cancellationToken) : null;

    // For an agent with process IDs of its own, the number is that of another process, or of none.
    private static string? WorkingDirectoryOf(string pid, string containerId)
    {
        try
        {
            var groups = File.ReadAllText($"/proc/{pid}/cgroup");
            var isOfContainer = groups.Contains(containerId, StringComparison.Ordinal);
            return isOfContainer ? new DirectoryInfo($"/proc/{pid}/cwd").LinkTarget : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private async Task<string?> ContainerOfAsync(string taskId, CancellationToken cancellationToken)
    {
        var containers = await ListAsync("label", $"{TaskLabel}={taskId}", cancellationToken);
        return containers.FirstOrDefault(c => c.State == "running")?.ID;
    }

    private Task<IList<ContainerListResponse>> ListAsync(string key, string value, CancellationToken cancellationToken)
    {
        var parameters = new ContainersListParameters { Filters = EngineNetworkCalls.Filter(key, value) };
        return Errors.TranslateAsync(
            () => client.Containers.ListContainersAsync(parameters, cancellationToken), isRepeated: true);
    }

    private Task<ContainerInspectResponse?> InspectAsync(string id, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(
            () => client.Containers.InspectContainerAsync(id, cancellationToken).OrNullAsync(), isRepeated: true);
}

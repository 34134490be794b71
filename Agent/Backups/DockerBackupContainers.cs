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
internal sealed class DockerBackupContainers(DockerClient client, bool disablesExec) : IBackupContainers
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

    public async Task<List<string>> AddJournalsAsync(
        string id, StagedVolume volume, CancellationToken cancellationToken)
    {
        var completed = new List<string>();
        var container = await InspectAsync(id, cancellationToken);
        foreach (var mount in container is null ? [] : BoundDatabases.Of(container))
        {
            var source = LocalMounts.Normalize(mount.Source);
            if (!DatabaseSpecs.IsWithin(source, volume.Name))
            {
                continue;
            }

            // A link in the copy must not lead out of it, and a copied directory may have the journal already.
            var copy = VolumeFiles.RealPath(volume.Copy) + source[volume.Name.Length..];
            var lacksJournal = VolumeFiles.RealPath(copy) == copy && !SqliteFiles.JournalsOf(copy).Any(Path.Exists);
            if (lacksJournal && await BoundDatabases.CompleteCopyAsync(client, id, mount, copy, cancellationToken))
            {
                completed.Add(source);
            }
        }

        return completed;
    }

    public Task<IReadOnlyList<string>> ProcessesAsync(string id, CancellationToken cancellationToken) =>
        new DockerContainerPrograms(client, isLocal: true).ListProcessesAsync(id, cancellationToken);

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

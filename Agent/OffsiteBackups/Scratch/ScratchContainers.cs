using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Docker.Exec;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.OffsiteBackups.Scratch;

/// <summary>Loads a dump into a scratch task, which has either passed its health check or has none.</summary>
internal delegate Task ScratchLoad(ContainerShell shell, bool isHealthy);

/// <summary>
/// Runs a restore command in a scratch copy of its task, one at a time. Only a failure of that command is not
/// transient, because nothing else counts against the dump.
/// </summary>
/// <param name="client">The engine.</param>
/// <param name="owner">Tells this agent's containers from those of others on the same engine.</param>
/// <param name="disablesExec">The node runs no commands in tasks.</param>
/// <param name="time">Clock.</param>
internal sealed class ScratchContainers(DockerClient client, string owner, bool disablesExec, TimeProvider time)
{
    private const string Label = "swarmorleans.scratch";
    private const string Hint = "it has empty volumes, no network and no bind mounts";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly KeyedGate _turn = new();

    /// <summary>Removes what an earlier agent has left.</summary>
    public Task CleanUpAsync() => _turn.RunAsync("", RemoveAllAsync, CancellationToken.None);

    public Task RunAsync(BackupCommand command, ScratchLoad load, CancellationToken cancellationToken)
    {
        return _turn.RunAsync("", RunAndRemoveAsync, cancellationToken);

        async Task RunAndRemoveAsync()
        {
            try
            {
                await Errors.TranslateAsync(() => LoadAsync(command, load, cancellationToken));
            }
            catch (TaskException e)
            {
                throw new BackupException($"cannot run the scratch task: {e.Message}", isTransient: true);
            }
            finally
            {
                await RemoveAllAsync();
            }
        }
    }

    private async Task LoadAsync(BackupCommand command, ScratchLoad load, CancellationToken cancellationToken)
    {
        var task = await FindTaskAsync(command, cancellationToken);
        var lacking = string.Join(", ", ScratchParameters.LackingIn(task, command));
        var id = await CreateAsync(task, command, cancellationToken);
        try
        {
            await Errors.TranslateAsync(() => StartAndLoadAsync(id, load, cancellationToken));
        }
        catch (Exception e) when (lacking.Length > 0 && e is TaskException or BackupException)
        {
            var isInconclusive = command.IsTrial || e is TaskException;
            throw new BackupException($"{e.Message}; the scratch task lacks the bound {lacking}", isInconclusive);
        }
    }

    private async Task StartAndLoadAsync(string id, ScratchLoad load, CancellationToken cancellationToken)
    {
        await client.Containers.StartContainerAsync(id, new ContainerStartParameters(), cancellationToken);
        var isHealthy = await AwaitHealthyAsync(id, cancellationToken);
        var shell = new ContainerShell((spec, stop) => ExecProcess.StartAsync(client.Exec, id, spec, stop));
        try
        {
            await load(shell, isHealthy);
        }
        catch (BackupException)
        {
            await InspectAsync(id, cancellationToken);
            throw;
        }
        catch (Exception e) when (e is TaskException or DockerApiException)
        {
            RequireRunning(await InspectAsync(id, cancellationToken));
            throw;
        }
    }

    private static void RequireRunning(ContainerInspectResponse scratch)
    {
        if (scratch.State is { Running: false } state)
        {
            throw new TaskException($"it exited with status {state.ExitCode}; {Hint}");
        }
    }

    private async Task<ContainerInspectResponse> FindTaskAsync(
        BackupCommand command, CancellationToken cancellationToken)
    {
        if (disablesExec)
        {
            throw new TaskException("restore commands cannot run on a node with --disable-exec");
        }

        if (await ListAsync($"com.docker.swarm.task.id={command.TaskId}", cancellationToken) is not [var original, ..])
        {
            throw new TaskException($"task {command.TaskId} has no container");
        }

        return await client.Containers.InspectContainerAsync(original.ID, cancellationToken);
    }

    private async Task<string> CreateAsync(
        ContainerInspectResponse task, BackupCommand command, CancellationToken cancellationToken)
    {
        var parameters = ScratchParameters.Of(task, command.TaskId, command.MemoryBytes);
        parameters.Name = $"swarmorleans-scratch-{command.TaskId}";
        parameters.Labels = new Dictionary<string, string> { [Label] = owner };
        await RemoveAllAsync();
        if (command.IsTrial)
        {
            var memoryInfo = await File.ReadAllLinesAsync("/proc/meminfo", cancellationToken);
            SpareResources.RequireMemory(memoryInfo, parameters.HostConfig!.Memory);
        }

        // The engine would complete a cancelled request after the clean-up.
        var id = (await client.Containers.CreateContainerAsync(parameters, CancellationToken.None)).ID;
        CopyOwnership(task, await client.Containers.InspectContainerAsync(id, cancellationToken));
        return id;
    }

    private static void CopyOwnership(ContainerInspectResponse task, ContainerInspectResponse scratch)
    {
        foreach (var volume in (scratch.Mounts ?? []).Where(mount => mount.Type == "volume"))
        {
            if (task.Mounts?.FirstOrDefault(mount => mount.Destination == volume.Destination) is { } original)
            {
                DirectoryOwnership.Apply(volume.Source, DirectoryOwnership.Of(original.Source));
            }
        }
    }

    // False if it has no health check.
    private async Task<bool> AwaitHealthyAsync(string id, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var scratch = await InspectAsync(id, cancellationToken);
            RequireRunning(scratch);
            var health = scratch.State!.Health?.Status;
            if (health is null or "healthy")
            {
                return health is not null;
            }

            if (time.GetElapsedTime(began) >= ScratchParameters.StartLimit)
            {
                throw new TaskException(
                    $"it is not healthy after {ScratchParameters.StartLimit.TotalMinutes}m; {Hint}");
            }

            await time.DelayAsync(PollInterval, cancellationToken);
        }
    }

    /// <exception cref="TaskException">It has run out of memory.</exception>
    private async Task<ContainerInspectResponse> InspectAsync(string id, CancellationToken cancellationToken)
    {
        var container = await client.Containers.InspectContainerAsync(id, cancellationToken);
        if (container.State is { OOMKilled: true })
        {
            throw new TaskException(
                $"it needs more than {container.HostConfig?.Memory >> 20} MiB of memory; "
                + "give the service a higher limit, or raise --memory of \"swarmctl backup verify --load\"");
        }

        return container;
    }

    private async Task RemoveAllAsync()
    {
        try
        {
            await Errors.TranslateAsync(async () =>
            {
                var parameters = new ContainerRemoveParameters { Force = true, RemoveVolumes = true };
                foreach (var container in await ListAsync($"{Label}={owner}", CancellationToken.None))
                {
                    await client.Containers.RemoveContainerAsync(container.ID, parameters, CancellationToken.None);
                }
            });
        }
        catch (TaskException)
        {
            // The next load or the next agent removes them.
        }
    }

    private Task<IList<ContainerListResponse>> ListAsync(string label, CancellationToken cancellationToken)
    {
        var filter = EngineNetworkCalls.Filter("label", label);
        return client.Containers.ListContainersAsync(new() { All = true, Filters = filter }, cancellationToken);
    }
}

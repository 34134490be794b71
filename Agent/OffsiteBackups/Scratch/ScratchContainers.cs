using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Docker.Exec;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.OffsiteBackups.Scratch;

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

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly KeyedGate _turn = new();

    /// <summary>Removes what an earlier agent has left.</summary>
    public Task CleanUpAsync() => _turn.RunAsync("", RemoveAllAsync, CancellationToken.None);

    public Task RunAsync(BackupCommand command, Func<IExecChannel, Task> load, CancellationToken cancellationToken)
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

    private async Task LoadAsync(
        BackupCommand command, Func<IExecChannel, Task> load, CancellationToken cancellationToken)
    {
        var id = await CreateAsync(command, cancellationToken);
        await client.Containers.StartContainerAsync(id, new ContainerStartParameters(), cancellationToken);
        await AwaitHealthyAsync(id, cancellationToken);
        try
        {
            var spec = TaskCommands.SpecOf(command, hasInput: true);
            await load(await ExecProcess.StartAsync(client.Exec, id, spec, cancellationToken));
        }
        catch (BackupException)
        {
            await InspectAsync(id, cancellationToken);
            throw;
        }
    }

    private async Task<string> CreateAsync(BackupCommand command, CancellationToken cancellationToken)
    {
        if (disablesExec)
        {
            throw new TaskException("restore commands cannot run on a node with --disable-exec");
        }

        if (await ListAsync($"com.docker.swarm.task.id={command.TaskId}", cancellationToken) is not [var original, ..])
        {
            throw new TaskException($"task {command.TaskId} has no container");
        }

        var task = await client.Containers.InspectContainerAsync(original.ID, cancellationToken);
        var parameters = ScratchParameters.Of(task, command.TaskId, command.MemoryBytes);
        parameters.Name = $"swarmorleans-scratch-{command.TaskId}";
        parameters.Labels = new Dictionary<string, string> { [Label] = owner };
        await RemoveAllAsync();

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

    private async Task AwaitHealthyAsync(string id, CancellationToken cancellationToken)
    {
        const string Hint = "it has empty volumes, no network and no bind mounts";
        var began = time.GetTimestamp();
        while (true)
        {
            var state = (await InspectAsync(id, cancellationToken)).State!;
            if (!state.Running)
            {
                throw new TaskException($"it exited with status {state.ExitCode}; {Hint}");
            }

            if (state.Health?.Status is null or "healthy")
            {
                return;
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
            throw new TaskException($"it needs more than {container.HostConfig?.Memory >> 20} MiB; raise --memory");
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

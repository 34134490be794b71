using System.Collections.Concurrent;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Works in a scratch container that has started.</summary>
internal delegate Task ScratchWork(ContainerShell shell, ContainerInspector inspect);

/// <summary>Runs scratch copies of tasks. Its own failures are transient <see cref="BackupException"/>s.</summary>
/// <param name="client">The engine.</param>
/// <param name="owner">Tells this agent's containers from those of others on the same engine.</param>
/// <param name="disablesExec">The node runs no commands in tasks.</param>
internal sealed class ScratchContainers(DockerClient client, string owner, bool disablesExec)
{
    private const string Label = "swarmorleans.scratch";

    private readonly ConcurrentDictionary<string, bool> _namesInUse = new();

    /// <summary>The container of a task, which need not run.</summary>
    public async Task<ContainerInspectResponse> FindTaskAsync(string taskId, CancellationToken cancellationToken)
    {
        if (disablesExec)
        {
            throw CannotRun("restore commands cannot run on a node with --disable-exec");
        }

        try
        {
            return await Errors.TranslateAsync(FindAsync);
        }
        catch (TaskException e)
        {
            throw CannotRun(e.Message);
        }

        async Task<ContainerInspectResponse> FindAsync()
        {
            if (await ListAsync($"com.docker.swarm.task.id={taskId}", cancellationToken) is not [var original, ..])
            {
                throw new TaskException($"task {taskId} has no container");
            }

            return await client.Containers.InspectContainerAsync(original.ID, cancellationToken);
        }
    }

    /// <summary>Starts a container, works in it, and removes it. No other that runs may have its name.</summary>
    public async Task RunAsync(
        ContainerInspectResponse task,
        CreateContainerParameters parameters,
        ScratchWork work,
        CancellationToken cancellationToken)
    {
        var name = $"/{parameters.Name}";
        parameters.Labels = new Dictionary<string, string> { [Label] = owner };
        await CleanUpAsync();
        _namesInUse[name] = true;
        try
        {
            await Errors.TranslateAsync(CreateAndWorkAsync);
        }
        catch (TaskException e)
        {
            throw CannotRun(e.Message);
        }
        finally
        {
            _namesInUse.TryRemove(name, out _);
            await CleanUpAsync();
        }

        async Task CreateAndWorkAsync()
        {
            // The engine would complete a cancelled request after the clean-up.
            var id = (await client.Containers.CreateContainerAsync(parameters, CancellationToken.None)).ID;
            CopyOwnership(task, await client.Containers.InspectContainerAsync(id, cancellationToken));
            await StartAndWorkAsync(id, work, cancellationToken);
        }
    }

    /// <summary>Removes the containers that are not in use, also those that an earlier agent has left.</summary>
    public async Task CleanUpAsync()
    {
        try
        {
            await Errors.TranslateAsync(async () =>
            {
                var parameters = new ContainerRemoveParameters { Force = true, RemoveVolumes = true };
                var all = await ListAsync($"{Label}={owner}", CancellationToken.None);
                foreach (var container in all.Where(container => !container.HasName(_namesInUse.ContainsKey)))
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

    private static BackupException CannotRun(string cause) =>
        new($"cannot run the scratch task: {cause}", isTransient: true);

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

    private async Task StartAndWorkAsync(string id, ScratchWork work, CancellationToken cancellationToken)
    {
        await client.Containers.StartContainerAsync(id, new ContainerStartParameters(), cancellationToken);
        var shell = new ContainerShell((spec, stop) => ExecProcess.StartAsync(client.Exec, id, spec, stop));
        try
        {
            await work(shell, stop => RequireRunningAsync(id, stop));
        }
        catch (BackupException)
        {
            await InspectAsync(id, cancellationToken);
            throw;
        }
        catch (Exception e) when (e is TaskException or DockerApiException)
        {
            await RequireRunningAsync(id, cancellationToken);
            throw;
        }
    }

    private async Task<ContainerInspectResponse?> RequireRunningAsync(string id, CancellationToken cancellationToken)
    {
        var scratch = await InspectAsync(id, cancellationToken);
        if (scratch.State is not { Running: false } state)
        {
            return scratch;
        }

        var parameters = new ContainerLogsParameters { ShowStdout = true, ShowStderr = true, Tail = "10" };
        using var logs = await client.Containers.GetContainerLogsAsync(id, parameters, cancellationToken);
        var (output, errors) = await logs.ReadOutputToEndAsync(cancellationToken);
        var tail = new OutputTail();
        await tail.WriteAsync(Encoding.UTF8.GetBytes(output + errors), cancellationToken);
        throw new TaskException($"without its data and a network, it exited with status {state.ExitCode}{tail}");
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

    private Task<IList<ContainerListResponse>> ListAsync(string label, CancellationToken cancellationToken)
    {
        var filter = EngineNetworkCalls.Filter("label", label);
        return client.Containers.ListContainersAsync(new() { All = true, Filters = filter }, cancellationToken);
    }
}

using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Executors;

/// <summary>
/// Runs each task's command as a process of this machine, under a small shell that outlives the agent: for laptops and CI without Docker, and for
/// plain binaries. The image is not looked at. A process is on the machine's own network, host, and on no other: it opens its ports itself, so they can only
/// be published under their own numbers. It finds its secrets and configs in the directories that the variables SWARM_SECRETS_DIR and SWARM_CONFIGS_DIR name.
/// </summary>
/// <param name="directory">One folder a task is made in it.</param>
/// <param name="hostname">Host name to describe the node by.</param>
/// <param name="time">Clock for polling and for the grace of a stop.</param>
public sealed class ProcessExecutor(string directory, string hostname, TimeProvider time) : IExecutor
{
    // A start blocks its thread: thousands of tasks at once would leave none to the rest of the daemon.
    private readonly SemaphoreSlim _starting = new(Environment.ProcessorCount);

    /// <inheritdoc />
    public NodeRouting Routing { get; } = new();

    /// <inheritdoc />
    public Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult(new NodeDescription
    {
        Hostname = hostname,
        Platform = HostFacts.Platform,
        Resources = new Resources { NanoCpus = Environment.ProcessorCount * 1_000_000_000L, MemoryBytes = HostFacts.TotalMemory },
        Engine = new EngineDescription { EngineVersion = ProcessNodes.EngineVersion, Plugins = { new PluginDescription { Type = "Network", Name = "host" } } },
    });

    /// <inheritdoc />
    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc />
    public ITaskController CreateController(SwarmTask task, ITaskFiles files)
    {
        var spec = task.Spec?.Container ?? throw new TaskException("the process executor runs container specs only");
        if (spec.Command.Count == 0 && spec.Args.Count == 0)
        {
            throw new TaskException("the process executor needs a command: the service's spec has neither command nor args (running an image needs Docker)");
        }

        foreach (var port in HostPorts.Of(task).Where(p => p.PublishedPort != p.TargetPort))
        {
            throw new TaskException(
                $"the process executor cannot publish port {port.TargetPort} as {port.PublishedPort}: a process binds host ports directly, so both numbers must be the same");
        }

        foreach (var port in HostPorts.Of(task).Where(p => p.HostIp.Length > 0))
        {
            throw new TaskException($"the process executor cannot restrict port {port.TargetPort} to {port.HostIp}: a process chooses its own listen address");
        }

        return new ProcessController(
            task, files, Path.Combine(directory, task.Id), OutputLimit.Of(task), _starting, Routing, time);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync()
    {
        _starting.Dispose();
        return ValueTask.CompletedTask;
    }
}

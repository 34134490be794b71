using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Consensus;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>One machine: its processes outlive the agent, but not the machine.</summary>
internal sealed class SimExecutor(SimGroup group, NodeDescription description) : IExecutor
{
    private readonly SortedDictionary<string, SimContainer> _containers = new(StringComparer.Ordinal);

    /// <summary>The clock that its engine and its agent share.</summary>
    public TimeProvider Clock { get; set; } = group.Time;

    /// <summary>Null for a machine that is on no network that spans nodes.</summary>
    public SimRouter? Router { get; set; }

    /// <summary>Null in scenarios without local volumes.</summary>
    public IGuardedEngine? GuardedEngine { get; set; }

    /// <summary>The containers that run, or are created and have not run yet.</summary>
    public IEnumerable<SimContainer> Containers => _containers.Values.Where(c => c.Now.State != RunState.Exited);

    /// <summary>Called when a container is created.</summary>
    public Action<SwarmTask>? OnCreate { get; set; }

    /// <summary>Called before a process starts.</summary>
    public Action<SwarmTask>? OnStart { get; set; }

    /// <summary>Ids of the tasks whose process runs.</summary>
    public IEnumerable<string> Running => _containers.Values.Where(c => c.Process is not null).Select(c => c.Task.Id);

    public Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult(description.Clone());

    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task PrefetchAsync(ContainerSpec spec, CancellationToken cancellationToken) =>
        PullAsync(Behaviour.Of(spec.Image), cancellationToken);

    // An image with the tag pg18 opens only the data of another with that tag.
    public Task<SuccessorRefusal?> CheckSuccessorAsync(
        SwarmTask task, ContainerSpec successor, CancellationToken cancellationToken)
    {
        if (successor.Image == Restores.LibraryChangeTests.MovedImage && task.Spec.Container.Image != successor.Image)
        {
            return Task.FromResult<SuccessorRefusal?>(new SuccessorRefusal("another library"));
        }

        var differs = (task.Spec.Container.Image == Restores.UpgradeFaults.NewImage)
            != (successor.Image == Restores.UpgradeFaults.NewImage);
        return Task.FromResult(differs ? new SuccessorRefusal("it cannot open the data") : null);
    }

    public ITaskController CreateController(SwarmTask task, ITaskFiles files)
    {
        Router?.Join(task);
        return new SimController(this, task);
    }

    /// <summary>A task's container in any state; null if it has none.</summary>
    public SimContainer? Find(string taskId) => _containers.GetValueOrDefault(taskId);

    public void Create(SwarmTask task)
    {
        if (_containers.TryAdd(task.Id, new SimContainer(task, group.Time.GetUtcNow())))
        {
            OnCreate?.Invoke(task);
        }
    }

    public void Start(SimContainer container)
    {
        OnStart?.Invoke(container.Task);
        container.Start(Clock.GetUtcNow());
        if (ExitCodeOf(Behaviour.Of(container.Task.Spec.Container.Image)) is { } exitCode)
        {
            _ = EndLaterAsync(container, 2500, exitCode, Cause.Exited);
        }
    }

    /// <summary>A process ends by itself.</summary>
    public void End(string taskId, int exitCode) => Find(taskId)?.Exit(exitCode, Cause.Exited, Clock.GetUtcNow());

    public void Remove(string taskId) => _containers.Remove(taskId);

    /// <summary>The running containers that mount a volume or path.</summary>
    public List<SimContainer> UsersOf(string source) =>
        [.. Containers.Where(c => c.Process is not null && c.Sources.Contains(source))];

    /// <summary>A container takes its time to stop, and does so even if the caller stops waiting.</summary>
    public Task StopAsync(string taskId, CancellationToken cancellationToken)
    {
        var container = Containers.FirstOrDefault(c => c.Task.Id == taskId);
        var behaviour = container is null ? Behaviour.Good : Behaviour.Of(container.Task.Spec.Container.Image);
        return EndLaterAsync(container, (int)Behaviour.StopTime(behaviour).TotalMilliseconds, 0, Cause.EngineClient)
            .OrCancelledAsync(cancellationToken);
    }

    /// <summary>The machine loses power, and its engine forgets who has stopped a container.</summary>
    public void EndAll()
    {
        foreach (var container in _containers.Values.ToList())
        {
            container.Cause = Cause.EngineRestart;
            container.Exit(137, Cause.EngineRestart, Clock.GetUtcNow());
        }
    }

    public Task WorkAsync(int milliseconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(group.Random.Next(1, milliseconds)), group.Time, cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task PullAsync(string behaviour, CancellationToken cancellationToken)
    {
        await WorkAsync(50, cancellationToken);
        if (behaviour == Behaviour.Missing)
        {
            throw new TaskException("no such image");
        }
    }

    // It ends the present process, and no later one.
    private async Task EndLaterAsync(SimContainer? container, int milliseconds, int exitCode, Cause cause)
    {
        var process = container?.Process;
        await WorkAsync(milliseconds, CancellationToken.None);
        if (container is not null && container.Process == process)
        {
            container.Exit(exitCode, cause, Clock.GetUtcNow());
        }
    }

    private int? ExitCodeOf(string behaviour) => behaviour switch
    {
        Behaviour.Crashing => 1,
        Behaviour.Working => 0,
        Behaviour.Flaky => group.Random.Next(2),
        _ => null,
    };
}

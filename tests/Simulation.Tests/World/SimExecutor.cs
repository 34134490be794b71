using SwarmOrleans.Agent;
using SwarmOrleans.Agent.Guarding;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Consensus;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>One machine: its processes outlive the agent, but not the machine.</summary>
internal sealed class SimExecutor(SimGroup group, NodeDescription description) : IExecutor
{
    private readonly Dictionary<string, TaskCompletionSource<int>> _processes = [];
    private readonly HashSet<string> _exited = [];
    private readonly SortedDictionary<string, SimContainer> _containers = new(StringComparer.Ordinal);

    /// <summary>Null for a machine that is on no network that spans nodes.</summary>
    public SimRouter? Router { get; set; }

    /// <summary>Null in scenarios without local volumes.</summary>
    public IGuardedEngine? GuardedEngine { get; set; }

    /// <summary>The containers that run, or are created and have not run yet.</summary>
    public IEnumerable<SimContainer> Containers => _containers.Values;

    /// <summary>Called when a container is created.</summary>
    public Action<SwarmTask>? OnCreate { get; set; }

    /// <summary>Called before a process starts.</summary>
    public Action<SwarmTask>? OnStart { get; set; }

    /// <summary>Ids of the tasks whose process runs.</summary>
    public IEnumerable<string> Running => _processes.Keys.Order(StringComparer.Ordinal);

    public Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult(description.Clone());

    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task PrefetchAsync(ContainerSpec spec, CancellationToken cancellationToken) =>
        PullAsync(Behaviour.Of(spec.Image), cancellationToken);

    public ITaskController CreateController(SwarmTask task, TaskFiles files)
    {
        Router?.Join(task);
        return new Controller(this, task, task.Id, Behaviour.Of(task.Spec.Container.Image));
    }

    /// <summary>A process ends with an exit code.</summary>
    public void End(string taskId, int exitCode)
    {
        if (_processes.Remove(taskId, out var process))
        {
            _containers.Remove(taskId);
            _exited.Add(taskId);
            process.TrySetResult(exitCode);
        }
    }

    /// <summary>The running containers that mount a volume or path.</summary>
    public List<SimContainer> UsersOf(string source) =>
        [.. Containers.Where(c => _processes.ContainsKey(c.Task.Id) && c.Sources.Contains(source))];

    /// <summary>A container takes its time to stop, and does so even if the caller stops waiting.</summary>
    public Task StopAsync(string taskId, CancellationToken cancellationToken)
    {
        var image = _containers.GetValueOrDefault(taskId)?.Task.Spec.Container.Image;
        return StopLaterAsync(taskId, image is null ? Behaviour.Good : Behaviour.Of(image))
            .OrCancelledAsync(cancellationToken);
    }

    /// <summary>The machine loses power.</summary>
    public void EndAll()
    {
        foreach (var id in Running.ToList())
        {
            End(id, 137);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private Task WorkAsync(int milliseconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(group.Random.Next(1, milliseconds)), group.Time, cancellationToken);

    private async Task PullAsync(string behaviour, CancellationToken cancellationToken)
    {
        await WorkAsync(50, cancellationToken);
        if (behaviour == Behaviour.Missing)
        {
            throw new TaskException("no such image");
        }
    }

    private void Create(SwarmTask task)
    {
        if (!_exited.Contains(task.Id) && _containers.TryAdd(task.Id, new SimContainer(task, group.Time.GetUtcNow())))
        {
            OnCreate?.Invoke(task);
        }
    }

    private async Task StopLaterAsync(string taskId, string behaviour)
    {
        await WorkAsync((int)Behaviour.StopTime(behaviour).TotalMilliseconds, CancellationToken.None);
        End(taskId, 0);
    }

    private async Task EndLaterAsync(string taskId, TaskCompletionSource<int> process, int exitCode)
    {
        await WorkAsync(2500, CancellationToken.None);
        if (_processes.GetValueOrDefault(taskId) == process)
        {
            End(taskId, exitCode);
        }
    }

    private sealed class Controller(
        SimExecutor machine, SwarmTask own, string taskId, string behaviour) : ITaskController
    {
        public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task PrepareAsync(CancellationToken cancellationToken)
        {
            await machine.PullAsync(behaviour, cancellationToken);
            machine.Create(own);
        }

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await machine.WorkAsync(20, cancellationToken);
            if (machine._processes.ContainsKey(taskId) || machine._exited.Contains(taskId))
            {
                // A container runs once.
                return;
            }

            if (!machine._containers.ContainsKey(taskId))
            {
                throw new TaskException("the container no longer exists");
            }

            machine.OnStart?.Invoke(own);
            var process = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            machine._processes.Add(taskId, process);
            if (ExitCode() is { } exitCode)
            {
                _ = machine.EndLaterAsync(taskId, process, exitCode);
            }
        }

        public async Task WaitAsync(CancellationToken cancellationToken)
        {
            var exitCode = 1;
            if (machine._processes.TryGetValue(taskId, out var process))
            {
                await process.Task.OrCancelledAsync(cancellationToken);
                exitCode = await process.Task;
            }

            if (exitCode != 0)
            {
                throw new TaskException($"task: non-zero exit ({exitCode})", exitCode: exitCode);
            }
        }

        public async Task ShutdownAsync(CancellationToken cancellationToken)
        {
            await (machine.Router?.CloseAsync(taskId, cancellationToken) ?? Task.CompletedTask);
            await machine.StopAsync(taskId, cancellationToken);
        }

        public async Task RemoveAsync(CancellationToken cancellationToken)
        {
            machine.Router?.Leave(taskId);
            if (machine._processes.ContainsKey(taskId))
            {
                await machine.StopAsync(taskId, cancellationToken);
            }

            machine._containers.Remove(taskId);
        }

        public Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) => Task.FromResult<ContainerStatus?>(null);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private int? ExitCode() => behaviour switch
        {
            Behaviour.Crashing => 1,
            Behaviour.Working => 0,
            Behaviour.Flaky => machine.FlipCoin(),
            _ => null,
        };
    }

    private int FlipCoin() => group.Random.Next(2);
}

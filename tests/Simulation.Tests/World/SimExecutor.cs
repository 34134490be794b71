using SwarmOrleans.Agent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Consensus;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>One machine: its processes outlive the agent, but not the machine.</summary>
internal sealed class SimExecutor(SimGroup group, NodeDescription description) : IExecutor
{
    private readonly Dictionary<string, TaskCompletionSource<int>> _processes = [];

    /// <summary>Null for a machine that is on no network that spans nodes.</summary>
    public SimRouter? Router { get; set; }

    /// <summary>Called before a process starts.</summary>
    public Action<SwarmTask>? OnStart { get; set; }

    /// <summary>Ids of the tasks whose process runs.</summary>
    public IEnumerable<string> Running => _processes.Keys.Order(StringComparer.Ordinal);

    public Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult(description.Clone());

    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task PrefetchAsync(ContainerSpec spec, CancellationToken cancellationToken) => new Controller(this, "", Behaviour.Of(spec.Image), () => { }).PrepareAsync(cancellationToken);

    public ITaskController CreateController(SwarmTask task, TaskFiles files)
    {
        Router?.Join(task);
        return new Controller(this, task.Id, Behaviour.Of(task.Spec.Container.Image), () => OnStart?.Invoke(task));
    }

    /// <summary>A process ends with an exit code.</summary>
    public void End(string taskId, int exitCode)
    {
        if (_processes.Remove(taskId, out var process))
        {
            process.TrySetResult(exitCode);
        }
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

    private async Task EndLaterAsync(string taskId, TaskCompletionSource<int> process, int exitCode)
    {
        await WorkAsync(2500, CancellationToken.None);
        if (_processes.GetValueOrDefault(taskId) == process)
        {
            End(taskId, exitCode);
        }
    }

    private sealed class Controller(SimExecutor machine, string taskId, string behaviour, Action onStart) : ITaskController
    {
        public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task PrepareAsync(CancellationToken cancellationToken)
        {
            await machine.WorkAsync(50, cancellationToken);
            if (behaviour == Behaviour.Missing)
            {
                throw new TaskException("no such image");
            }
        }

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await machine.WorkAsync(20, cancellationToken);
            onStart();
            var process = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            if (machine._processes.TryAdd(taskId, process) && ExitCode() is { } exitCode)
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
            await machine.WorkAsync((int)Behaviour.StopTime(behaviour).TotalMilliseconds, cancellationToken);
            machine.End(taskId, 0);
        }

        public Task RemoveAsync(CancellationToken cancellationToken)
        {
            machine.Router?.Leave(taskId);
            machine.End(taskId, 0);
            return Task.CompletedTask;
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

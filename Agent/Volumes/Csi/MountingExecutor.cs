using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Adds cluster volumes to an executor, which it does not own.</summary>
internal sealed class MountingExecutor(IExecutor inner, VolumeMounter volumes) : IExecutor
{
    public IEngineHealth? EngineHealth => inner.EngineHealth;

    public async Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var description = await inner.DescribeAsync(cancellationToken);
        try
        {
            description.CsiInfo.AddRange(await volumes.DescribeAsync(cancellationToken));
            return description;
        }
        catch (Csi.CsiException e)
        {
            throw new TaskException(e.Message, isTemporary: true, inner: e);
        }
    }

    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => inner.ConfigureAsync(node, cancellationToken);

    public Task PrefetchAsync(ContainerSpec spec, CancellationToken cancellationToken) => inner.PrefetchAsync(spec, cancellationToken);

    public Task<SuccessorRefusal?> CheckSuccessorAsync(
        SwarmTask task, ContainerSpec successor, CancellationToken cancellationToken) =>
        inner.CheckSuccessorAsync(task, successor, cancellationToken);

    public ITaskController CreateController(SwarmTask task, ITaskFiles files)
    {
        if (task.Volumes.Count == 0)
        {
            return inner.CreateController(task, files);
        }

        var copy = task.Clone();
        var controller = new MountingController(inner.CreateController(copy, files), copy, volumes);
        if (task.Status?.State is TaskState.Starting or TaskState.Running)
        {
            volumes.Hold(task);
        }

        return controller;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

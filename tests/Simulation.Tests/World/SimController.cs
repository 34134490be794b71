using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>Runs one task on a simulated machine, as a container that can be started again.</summary>
internal sealed class SimController(SimExecutor machine, SwarmTask own) : ITaskController, IRestartableContainer
{
    public IRestartableContainer Restartable => this;

    private SimContainer Container =>
        machine.Find(own.Id) ?? throw new TaskException("the container no longer exists");

    public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await machine.PrefetchAsync(own.Spec.Container, cancellationToken);
        machine.Create(own);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await machine.WorkAsync(20, cancellationToken);
        if (Container.Now.State == RunState.Created)
        {
            machine.Start(Container);
        }
    }

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        var exitCode = 1;
        if (machine.Find(own.Id)?.Process is { } process)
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
        if (machine.Router is { } router)
        {
            await router.CloseAsync(own.Id, cancellationToken);
        }

        await machine.StopAsync(own.Id, cancellationToken);
    }

    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        machine.Router?.Leave(own.Id);
        if (machine.Find(own.Id)?.Process is not null)
        {
            await machine.StopAsync(own.Id, cancellationToken);
        }

        machine.Remove(own.Id);
    }

    public Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) =>
        Task.FromResult(machine.Find(own.Id) is null ? null : new ContainerStatus { ContainerId = own.Id });

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    Task<ContainerObservation> IRestartableContainer.ObserveAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Container.Now);

    IDisposable IRestartableContainer.Watch(
        string containerId, AsyncSignal changed, Action exited, TimeProvider time) =>
        new Subscription(Container, exited + changed.Set);

    async Task IRestartableContainer.StartAsync(CancellationToken cancellationToken)
    {
        await machine.WorkAsync(20, cancellationToken);
        if (Container.Process is null)
        {
            machine.Start(Container);
        }
    }

    Task IRestartableContainer.StopAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        machine.StopAsync(own.Id, cancellationToken);

    async Task<ContainerExit.Types.Cause> IRestartableContainer.FindCauseAsync(
        ContainerObservation exited, TimeProvider time, CancellationToken cancellationToken)
    {
        await machine.WorkAsync(200, cancellationToken);
        return Container.Cause;
    }

    // A simulated container has no files, is never paused, and restarts in place only outside of networks.
    Task IRestartableContainer.RestoreAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IRestartableContainer.UnpauseAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IRestartableContainer.AttachAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    void IRestartableContainer.Withdraw()
    {
    }

    void IRestartableContainer.Readmit()
    {
    }

    private sealed class Subscription : IDisposable
    {
        private readonly SimContainer _container;
        private readonly Action _exited;

        public Subscription(SimContainer container, Action exited)
        {
            _container = container;
            _exited = exited;
            container.Exited += exited;
        }

        public void Dispose() => _container.Exited -= _exited;
    }
}

using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.ClusterVolumes;

/// <summary>Mounts the cluster volumes of a container before each of its starts: a reboot has unmounted them.</summary>
internal sealed class MountingContainer(IRestartableContainer inner, Func<CancellationToken, Task> mount)
    : IRestartableContainer
{
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await mount(cancellationToken);
        await inner.RestoreAsync(cancellationToken);
    }

    public Task StartAsync(CancellationToken cancellationToken) => inner.StartAsync(cancellationToken);

    public Task<ContainerObservation> ObserveAsync(CancellationToken cancellationToken) =>
        inner.ObserveAsync(cancellationToken);

    public IDisposable Watch(string containerId, AsyncSignal changed, Action exited, TimeProvider time) =>
        inner.Watch(containerId, changed, exited, time);

    public Task AttachAsync(CancellationToken cancellationToken) => inner.AttachAsync(cancellationToken);

    public void Withdraw() => inner.Withdraw();

    public void Readmit() => inner.Readmit();

    public Task DrainAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        inner.DrainAsync(timeout, cancellationToken);

    public Task StopAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        inner.StopAsync(timeout, cancellationToken);

    public Task UnpauseAsync(CancellationToken cancellationToken) => inner.UnpauseAsync(cancellationToken);

    public Task<ContainerExit.Types.Cause> FindCauseAsync(
        ContainerObservation exited, TimeProvider time, CancellationToken cancellationToken) =>
        inner.FindCauseAsync(exited, time, cancellationToken);
}

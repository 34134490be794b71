using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Mounts a task's cluster volumes before its container is created or started, and releases them once it has stopped.</summary>
/// <param name="inner">Runs the container.</param>
/// <param name="task">A private copy that <paramref name="inner"/> shares. Host paths are written into its mounts when they are known.</param>
/// <param name="volumes">The node's volumes.</param>
internal sealed class MountingController(ITaskController inner, SwarmTask task, VolumeMounter volumes) : ITaskController
{
    // The scheduler lists one attachment per cluster mount, in order.
    private readonly List<(Mount Mount, VolumeAttachment Volume)> _mounts = [.. task.Spec.Container.Mounts.Where(m => m.Type == Mount.Types.Type.Cluster).Zip(task.Volumes)];

    public IRestartableContainer? Restartable => inner.Restartable;

    public IReadOnlyList<string> Warnings => inner.Warnings;

    public IReadOnlyList<string>? NestedVolumes => inner.NestedVolumes;

    public IReadOnlyList<string>? UnmountedVolumes => inner.UnmountedVolumes;

    public string? ServerVersion => inner.ServerVersion;

    public IPortScanner? PortScanner => inner.PortScanner;

    public string HealthOutput => inner.HealthOutput;

    public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken) => inner.UpdateAsync(task, cancellationToken);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await MountAllAsync(cancellationToken);
        await inner.PrepareAsync(cancellationToken);
    }

    public Task MountAsync(CancellationToken cancellationToken)
    {
        volumes.Hold(task);
        return MountAllAsync(cancellationToken);
    }

    public Task StartAsync(CancellationToken cancellationToken) => inner.StartAsync(cancellationToken);

    public Task WaitAsync(CancellationToken cancellationToken) => WaitAsync(_ => { }, cancellationToken);

    public Task WaitAsync(Action<ContainerStatus> report, CancellationToken cancellationToken) =>
        ReleaseAfterAsync(inner.WaitAsync(report, cancellationToken));

    // Its container may be running.
    public async Task AfterFailureAsync(CancellationToken cancellationToken)
    {
        await inner.AfterFailureAsync(cancellationToken);
        await ShutdownAsync(cancellationToken);
    }

    public Task ShutdownAsync(CancellationToken cancellationToken) => ReleaseAfterAsync(inner.ShutdownAsync(cancellationToken));

    public void Abandon()
    {
        inner.Abandon();
        volumes.Release(task);
    }

    public void KeepVolumes() => inner.KeepVolumes();

    public Task RemoveAsync(CancellationToken cancellationToken) => ReleaseAfterAsync(inner.RemoveAsync(cancellationToken));

    public Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) => inner.GetStatusAsync(cancellationToken);

    public Task<PortStatus?> GetPortsAsync(CancellationToken cancellationToken) => inner.GetPortsAsync(cancellationToken);

    public IAsyncEnumerable<LogMessage> ReadLogsAsync(LogSubscriptionOptions options, CancellationToken cancellationToken) => inner.ReadLogsAsync(options, cancellationToken);

    public Task<IExecChannel> OpenAsync(ExecRequest request, CancellationToken cancellationToken) => inner.OpenAsync(request, cancellationToken);

    public Task<TaskInspection> InspectAsync(bool listsProcesses, CancellationToken cancellationToken) =>
        inner.InspectAsync(listsProcesses, cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private async Task MountAllAsync(CancellationToken cancellationToken)
    {
        foreach (var (mount, volume) in _mounts)
        {
            var result = await volumes.MountAsync(volume.Id, cancellationToken);
            if (result.Error is not null)
            {
                throw new TaskException($"cannot mount cluster volume {volume.Source}: {result.Error}", isTemporary: true);
            }

            // A block volume keeps its mount type, which the Docker executor maps to a device.
            (mount.Type, mount.Source, mount.VolumeOptions) = (result.IsBlock ? Mount.Types.Type.Cluster : Mount.Types.Type.Bind, result.Path, null);
        }
    }

    private async Task ReleaseAfterAsync(Task stop)
    {
        await stop;
        volumes.Release(task);
    }
}

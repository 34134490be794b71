using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Stops and starts, for a backup, a container whose exit otherwise ends its task (VOL-6). The task has a lifecycle
/// only meanwhile.
/// </summary>
internal sealed class Suspension(SupervisedTask task, IRestartableContainer container)
{
    public bool HasBegun => Lifecycle is { IsSuspended: true };

    /// <summary>The container runs again, and has yet to pass its checks.</summary>
    public bool IsEnding => Lifecycle is { IsSuspended: false };

    /// <summary>The container has to stop, or a restarted agent does not know whether it has.</summary>
    public bool MustStop => (task.Assigned().IsSuspended || HasBegun) && Lifecycle?.Phase != Phase.Stopped;

    private ContainerLifecycle? Lifecycle => task.Status.Current.Container?.Lifecycle;

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // Stored before the stop, so that a restarted agent starts the container again.
        await ReportAsync(new ContainerLifecycle { Phase = Phase.Starting, IsSuspended = true }, cancellationToken);
        await container.DrainAsync(timeout: null, cancellationToken);
        await container.StopAsync(timeout: null, cancellationToken);
        await ReportAsync(new ContainerLifecycle { Phase = Phase.Stopped, IsSuspended = true }, cancellationToken);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await container.RestoreAsync(cancellationToken);
        try
        {
            await container.StartAsync(cancellationToken);
        }
        catch (StartRefusedException e)
        {
            throw new TaskException(e.Message, inner: e);
        }

        await container.AttachAsync(cancellationToken);
        await ReportAsync(new ContainerLifecycle { Phase = Phase.Starting }, cancellationToken);
    }

    public async Task EndAsync(CancellationToken cancellationToken)
    {
        container.Readmit();
        await ReportAsync(lifecycle: null, cancellationToken);
    }

    private async Task ReportAsync(ContainerLifecycle? lifecycle, CancellationToken cancellationToken)
    {
        var status = await task.Controller.GetStatusAsync(cancellationToken) ?? new ContainerStatus();
        status.Lifecycle = lifecycle;
        var ports = await task.Controller.GetPortsAsync(cancellationToken);
        task.Status.ReportContainer(status, ports, GuardDecision.Admitted, RestartRules.ErrorOf(status));
    }
}

using SwarmOrleans.Agent.Guarding;
using SwarmOrleans.Agent.Readiness;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Agent.Restarting;

/// <summary>Where a supervisor gets its task from, and where its findings go.</summary>
internal interface ISupervisedTask
{
    SwarmTask Assigned { get; }

    SwarmTaskStatus Status { get; }

    /// <summary>Stores and reports the status, unless it is the present one.</summary>
    void Report(ContainerStatus container, PortStatus? ports, GuardDecision guard, string error);
}

/// <summary>
/// Keeps one container as its restart policy and its service's commands say, without a manager (LIF-1). It is
/// level-triggered, and what it must remember is in the task's status, so a restarted agent continues.
/// </summary>
internal sealed class ContainerSupervisor(
    ISupervisedTask task,
    ITaskController controller,
    IRestartableContainer container,
    RestartGuard? guard,
    PortMonitor? routedPorts,
    TimeProvider time)
{
    private static readonly TimeSpan StartingPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SteadyPoll = TimeSpan.FromSeconds(10);
    private static readonly GuardDecision Admitted = new("", []);

    private readonly AsyncSignal _changed = new();
    private ContainerLifecycle _lifecycle = task.Status.Container?.Lifecycle ?? new() { Phase = Phase.Starting };
    private GuardDecision _decision = Admitted;
    private PortStatus? _ports;
    private string? _refusal;
    private DateTimeOffset? _attachedStart;
    private bool _hasRun;
    private volatile bool _hasExited;

    /// <summary>A tool has stopped the container, and may start it again.</summary>
    public bool IsHeldByClient => _lifecycle is { Phase: Phase.Stopped, LastExit.Cause: Cause.EngineClient };

    private RestartPolicy? Policy => task.Assigned.Spec.Restart;

    /// <summary>The assignment has changed.</summary>
    public void Wake() => _changed.Set();

    /// <summary>Returns when the container is healthy if <paramref name="untilHealthy"/>; otherwise never.</summary>
    /// <exception cref="ContainerEndedException">It has exited, and is not restarted.</exception>
    /// <exception cref="TaskException">A step has failed.</exception>
    public async Task RunAsync(bool untilHealthy, CancellationToken cancellationToken)
    {
        try
        {
            await SuperviseAsync(untilHealthy, cancellationToken);
        }
        catch (Exception e) when (e is ContainerEndedException or TaskException { IsTemporary: false })
        {
            // The task ends, and is never shut down.
            await controller.ShutdownAsync(cancellationToken);
            throw;
        }
        catch (TaskException) when (_hasExited && _lifecycle.Phase is not (Phase.Restarting or Phase.Stopped))
        {
            // The exit is noted when the engine answers again. Until then the container must not count as running.
            _lifecycle = new ContainerLifecycle(_lifecycle) { Phase = Phase.Stopped };
            var status = new ContainerStatus(task.Status.Container ?? new()) { Pid = 0, Lifecycle = _lifecycle };
            task.Report(status, _ports, _decision, "stopped with its engine");
            throw;
        }
    }

    private async Task SuperviseAsync(bool untilHealthy, CancellationToken cancellationToken)
    {
        var observed = await container.ObserveAsync(cancellationToken);
        using var watch = container.Watch(observed.Id, _changed, OnExit, time);
        while (true)
        {
            var pause = await StepAsync(observed, cancellationToken);
            if (untilHealthy && _lifecycle.Phase == Phase.Running)
            {
                return;
            }

            if (pause > TimeSpan.Zero)
            {
                await _changed.WaitAsync(pause, time, cancellationToken);
            }

            cancellationToken.ThrowIfCancellationRequested();
            observed = await container.ObserveAsync(cancellationToken);
        }
    }

    private void OnExit()
    {
        _hasExited = true;
        container.Withdraw();
        routedPorts?.Wake();
    }

    // Returns how long to wait for a change.
    private async Task<TimeSpan> StepAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (RestartRules.IsNewStart(_lifecycle, observed))
        {
            _lifecycle = RestartRules.AfterStart(_lifecycle, observed);
            _refusal = null;
            routedPorts?.Wake();
        }

        var command = task.Assigned.Command;
        if (command?.Sequence > _lifecycle.CommandSequence)
        {
            await CarryOutAsync(command, observed, cancellationToken);
            return TimeSpan.Zero;
        }

        if (observed.State is RunState.Running or RunState.Paused)
        {
            return await WatchAsync(observed, cancellationToken);
        }

        if (RestartRules.IsNewExit(_lifecycle, observed))
        {
            await NoteExitAsync(observed, cancellationToken);

            // Finding the cause takes time, in which a tool may have started it again.
            return TimeSpan.Zero;
        }

        return await StartIfDueAsync(observed, cancellationToken);
    }

    private async Task CarryOutAsync(
        ServiceCommand command, ContainerObservation observed, CancellationToken cancellationToken)
    {
        var isUp = observed.State is RunState.Running or RunState.Paused;
        if (isUp && command.Action is Action.Stop or Action.Restart)
        {
            await container.DrainAsync(command.StopTimeout?.ToTimeSpan(), cancellationToken);
            await container.StopAsync(command.StopTimeout?.ToTimeSpan(), cancellationToken);
            observed = await container.ObserveAsync(cancellationToken);
            isUp = false;
        }

        if (!isUp && command.Action != Action.None)
        {
            if (RestartRules.IsNewExit(_lifecycle, observed))
            {
                container.Withdraw();
                _lifecycle = RestartRules.AfterExit(_lifecycle, observed, Cause.Command, Policy, !_hasRun).Next;
            }

            _decision = Admitted;
            _lifecycle = command.Action == Action.Stop
                ? new ContainerLifecycle(_lifecycle) { Phase = Phase.Stopped, RestartAt = null }
                : RestartRules.AfterStartCommand(_lifecycle);
        }
        else if (observed.State == RunState.Paused && command.Action == Action.Start)
        {
            await container.UnpauseAsync(cancellationToken);
        }

        // The next step reports it, with the phase that results.
        _lifecycle = new ContainerLifecycle(_lifecycle) { CommandSequence = command.Sequence };
    }

    private async Task<TimeSpan> WatchAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (_attachedStart != observed.StartedAt)
        {
            await container.AttachAsync(cancellationToken);
            await NoteRunAsync(cancellationToken);
            _ports = await controller.GetPortsAsync(cancellationToken);
            _attachedStart = observed.StartedAt;
        }

        var now = time.GetUtcNow();
        _decision = _decision with { WaitReason = "" };
        _lifecycle = RestartRules.WhileUp(_lifecycle, observed, Policy, now, IsReady(observed));

        // Stored before the stop, so that a restarted agent does not take that stop for a tool's.
        Report(observed);
        if (_lifecycle.Phase == Phase.Restarting)
        {
            container.Withdraw();
            await container.StopAsync(timeout: null, cancellationToken);
            return TimeSpan.Zero;
        }

        // The news of an exit can arrive after the next start.
        container.Readmit();
        _hasExited = false;
        var isYoung = (now - observed.StartedAt).Duration() < SteadyPoll;
        return isYoung || _lifecycle.Phase == Phase.Starting ? StartingPoll : SteadyPoll;
    }

    // A task that an earlier version has left RUNNING has no lifecycle yet, and does not go back.
    private bool IsReady(ContainerObservation observed) =>
        routedPorts?.IsReady(observed.Pid) != false
        || task.Status is { State: TaskState.Running, Container.Lifecycle: null };

    private async Task NoteExitAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        container.Withdraw();
        var cause = _lifecycle.Phase == Phase.Restarting
            ? Cause.Unhealthy
            : await container.FindCauseAsync(observed, time, cancellationToken);
        var (next, endsTask) = RestartRules.AfterExit(_lifecycle, observed, cause, Policy, mayHaveRebooted: !_hasRun);
        if (!endsTask)
        {
            _lifecycle = next;
            Report(observed);
            return;
        }

        // The exit stays new until the task's end is stored, so that a retry or a restarted agent ends it too.
        throw new ContainerEndedException(StatusOf(observed, next));
    }

    private async Task<TimeSpan> StartIfDueAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (_lifecycle.Phase == Phase.Stopped)
        {
            Report(observed);
            return await TryRestoreAsync(cancellationToken) ? SteadyPoll : StartingPoll;
        }

        var delay = RestartRules.RemainingDelay(_lifecycle, Policy, time.GetUtcNow());
        if (delay > TimeSpan.Zero)
        {
            Report(observed);
            return delay;
        }

        _decision = guard is null ? Admitted : await guard.CheckAsync(observed, cancellationToken);
        if (_decision.WaitReason.Length > 0)
        {
            Report(observed);
            return StartingPoll;
        }

        if (task.Assigned.Command?.Sequence > _lifecycle.CommandSequence)
        {
            // It has come during the check.
            return TimeSpan.Zero;
        }

        await container.RestoreAsync(cancellationToken);
        try
        {
            await container.StartAsync(cancellationToken);
        }
        catch (StartRefusedException e)
        {
            if (RestartRules.AfterRefusal(_lifecycle, Policy, time.GetUtcNow()) is not { } next)
            {
                throw new TaskException(e.Message, inner: e);
            }

            _lifecycle = next;
            _refusal = $"cannot start it again: {e.Message}";
            return TimeSpan.Zero;
        }

        await NoteRunAsync(cancellationToken);
        return TimeSpan.Zero;
    }

    // So that a tool can start it after a reboot. Its secrets come from a manager.
    private async Task<bool> TryRestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            await container.RestoreAsync(cancellationToken);
            return true;
        }
        catch (TaskException)
        {
            // The next start reports it.
            return false;
        }
    }

    private async Task NoteRunAsync(CancellationToken cancellationToken)
    {
        if (guard is not null)
        {
            await guard.RememberAsync(cancellationToken);
        }

        _hasRun = true;
    }

    private void Report(ContainerObservation observed)
    {
        var status = StatusOf(observed, _lifecycle);
        if (observed.State == RunState.Created && _lifecycle.Phase == Phase.Starting)
        {
            status.Lifecycle = null;
        }

        var refusal = _lifecycle.Phase == Phase.Restarting ? _refusal : null;
        task.Report(status, _ports, _decision, refusal ?? RestartRules.ErrorOf(status));
    }

    private static ContainerStatus StatusOf(ContainerObservation observed, ContainerLifecycle lifecycle) => new()
    {
        ContainerId = observed.Id,
        Pid = observed.Pid,
        ExitCode = observed.ExitCode,
        Lifecycle = lifecycle,
    };
}

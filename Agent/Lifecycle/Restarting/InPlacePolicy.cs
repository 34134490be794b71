using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Keeps one container as its restart policy and its service's commands say, without a manager (LIF-1). What it must
/// remember is the lifecycle in the task's status.
/// </summary>
internal sealed class InPlacePolicy(
    SupervisedTask task,
    IRestartableContainer container,
    PortMonitor? routedPorts,
    AsyncSignal changed,
    TimeProvider time) : ISupervisionPolicy
{
    private static readonly TimeSpan StartingPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SteadyPoll = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan EngineStopTime = TimeSpan.FromSeconds(15);

    private ContainerLifecycle _lifecycle =
        task.Status.Current.Container?.Lifecycle
        ?? new() { Phase = Phase.Starting, EarlierFailures = task.Assigned().EarlierFailures };

    private GuardDecision _decision = GuardDecision.Admitted;
    private IDisposable? _watch;
    private PortStatus? _ports;
    private string? _refusal;
    private DateTimeOffset? _attachedStart;
    private bool _hasRun;
    private volatile bool _hasExited;

    public bool IsReady => _lifecycle.Phase == Phase.Running;

    /// <summary>Its end is a <see cref="ContainerEndedException"/>, which has the last lifecycle.</summary>
    public bool IsComplete => false;

    /// <summary>A tool has stopped the container, and may start it again.</summary>
    public bool IsHeldByClient => _lifecycle is { Phase: Phase.Stopped, LastExit.Cause: Cause.EngineClient };

    private bool AwaitsExit =>
        _watch is not null && !_hasExited && _lifecycle.Phase is not (Phase.Restarting or Phase.Stopped);

    // A standby's entry point must not run again, since the new version may have changed the database's schema.
    private RestartPolicy? Policy => task.Assigned().IsStandby
        ? new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None }
        : task.Assigned().Spec.Restart;

    // A command waits for the end of a suspension.
    private ServiceCommand? NewCommand => task.Assigned() is { IsSuspended: false, Command: { } command }
        && command.Sequence > _lifecycle.CommandSequence ? command : null;

    // What begins or ends a suspension (VOL-6); null if the container is as it should be.
    private ServiceCommand? SuspensionCommand => (task.Assigned().IsSuspended, _lifecycle) switch
    {
        (true, { Phase: not Phase.Stopped }) => new() { Action = Action.Stop, Sequence = _lifecycle.CommandSequence },
        (false, { IsSuspended: true }) => new() { Action = Action.Start, Sequence = _lifecycle.CommandSequence },
        _ => null,
    };

    /// <summary>Carries out the service's command first.</summary>
    public async Task<ContainerObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var observed = await InspectAsync(cancellationToken);
            _watch ??= container.Watch(observed.Id, changed, OnExit, time);
            if (RestartRules.IsNewStart(_lifecycle, observed))
            {
                _lifecycle = RestartRules.AfterStart(_lifecycle, observed);
                _refusal = null;
                routedPorts?.Wake();
            }

            if (SuspensionCommand is { } suspension)
            {
                // Stored before the stop, so that a restarted agent starts the container again.
                _lifecycle = new ContainerLifecycle(_lifecycle) { IsSuspended = true };
                Report(observed);
                await CarryOutAsync(suspension, observed, cancellationToken);
                _lifecycle = new ContainerLifecycle(_lifecycle) { IsSuspended = suspension.Action == Action.Stop };
                continue;
            }

            if (NewCommand is not { } command)
            {
                return observed;
            }

            await CarryOutAsync(command, observed, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public async Task<TimeSpan> WhileUpAsync(
        ContainerObservation observed, Func<bool> passesChecks, CancellationToken cancellationToken)
    {
        if (_attachedStart != observed.StartedAt)
        {
            await container.AttachAsync(cancellationToken);
            await NoteRunAsync(cancellationToken);
            _ports = await task.Controller.GetPortsAsync(cancellationToken);
            _attachedStart = observed.StartedAt;
        }

        var now = time.GetUtcNow();
        _decision = _decision with { WaitReason = "" };
        _lifecycle = RestartRules.WhileUp(_lifecycle, observed, Policy, now, passesChecks());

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

    public async Task<TimeSpan?> WhileDownAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (RestartRules.IsNewExit(_lifecycle, observed))
        {
            await NoteExitAsync(observed, cancellationToken);

            // Finding the cause takes time, in which a tool may have started it again.
            return TimeSpan.Zero;
        }

        if (_lifecycle.Phase == Phase.Stopped)
        {
            Report(observed);
            return await TryRestoreAsync(cancellationToken) ? SteadyPoll : StartingPoll;
        }

        var delay = RestartRules.RemainingDelay(_lifecycle, Policy, time.GetUtcNow());
        if (delay <= TimeSpan.Zero)
        {
            return null;
        }

        Report(observed);
        return delay;
    }

    public void NoteDecision(ContainerObservation observed, GuardDecision decision)
    {
        _decision = decision;
        if (decision.Waits)
        {
            Report(observed);
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if ((NewCommand ?? SuspensionCommand) is not null)
        {
            // It has come during the checks.
            return;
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
            return;
        }

        await NoteRunAsync(cancellationToken);
    }

    public Task EndStepAsync()
    {
        _watch?.Dispose();
        _watch = null;
        return Task.CompletedTask;
    }

    public async Task AfterErrorAsync(Exception error, CancellationToken cancellationToken)
    {
        if (error is ContainerEndedException or TaskException { IsTemporary: false })
        {
            await task.Controller.ShutdownAsync(cancellationToken);
        }
        else if (error is TaskException && _hasExited && _lifecycle.Phase is not (Phase.Restarting or Phase.Stopped))
        {
            // The exit is noted when the engine answers again. Until then the container must not count as running.
            _lifecycle = new ContainerLifecycle(_lifecycle) { Phase = Phase.Stopped, LastExit = null };
            var known = task.Status.Current.Container ?? new();
            var status = new ContainerStatus(known) { Pid = 0, Lifecycle = _lifecycle };
            task.Status.ReportContainer(status, _ports, _decision, "stopped with its engine");
        }
    }

    // An engine that shuts down refuses requests before its containers exit. Only the open watch tells of the exit,
    // and an error would end it.
    private async Task<ContainerObservation> InspectAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await container.ObserveAsync(cancellationToken);
            }
            catch (TaskException e) when (e.IsTemporary && AwaitsExit && time.GetElapsedTime(began) < EngineStopTime)
            {
                await changed.WaitAsync(StartingPoll, time, cancellationToken);
            }
        }
    }

    private void OnExit()
    {
        _hasExited = true;
        container.Withdraw();
        routedPorts?.Wake();
    }

    private async Task CarryOutAsync(
        ServiceCommand command, ContainerObservation observed, CancellationToken cancellationToken)
    {
        var isUp = observed.IsUp;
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

            _decision = GuardDecision.Admitted;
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

    private async Task NoteExitAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        container.Withdraw();
        var cause = _lifecycle.Phase == Phase.Restarting
            ? Cause.Unhealthy
            : await container.FindCauseAsync(observed, time, cancellationToken);
        var (next, endsTask) = RestartRules.AfterExit(
            _lifecycle, observed, cause, Policy, mayHaveRebooted: !_hasRun, task.Assigned().IsWorker());
        if (!endsTask)
        {
            _lifecycle = next;
            Report(observed);
            return;
        }

        // The exit stays new until the task's end is stored, so that a retry or a restarted agent ends it too.
        throw new ContainerEndedException(StatusOf(observed, next));
    }

    // So that a tool can start it after a reboot. Its secrets come from a manager.
    private async Task<bool> TryRestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            await task.Controller.MountAsync(cancellationToken);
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
        if (task.Guard is { } guard)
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
        task.Status.ReportContainer(status, _ports, _decision, refusal ?? RestartRules.ErrorOf(status));
    }

    private static ContainerStatus StatusOf(ContainerObservation observed, ContainerLifecycle lifecycle) => new()
    {
        ContainerId = observed.Id,
        Pid = observed.Pid,
        ExitCode = observed.ExitCode,
        Lifecycle = lifecycle,
    };
}

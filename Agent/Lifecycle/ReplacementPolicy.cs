using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Ends the task when its container first exits or turns unhealthy, so that the managers replace it. It reports no
/// lifecycle. The controller's wait tells of the exit, so the container is only looked at for its health check.
/// </summary>
internal sealed class ReplacementPolicy(
    SupervisedTask task, PortMonitor? routedPorts, AsyncSignal changed, TimeProvider time) : ISupervisionPolicy
{
    private const string Unhealthy = "unhealthy container";

    private static readonly TimeSpan StartingPoll = TimeSpan.FromMilliseconds(200);
    private static readonly ContainerObservation Created = new("", RunState.Created);
    private static readonly ContainerObservation Running = new("", RunState.Running);
    private static readonly ContainerObservation Exited = new("", RunState.Exited);

    private readonly Suspension? _suspension =
        task.Controller.Restartable is { } restartable ? new Suspension(task, restartable) : null;

    // Null once it is known to have no health check.
    private IRestartableContainer? _container = task.Controller.Restartable;

    // Each step begins afresh: the controller's start is idempotent, and its wait tells of an earlier exit too.
    private bool _isStarted;
    private bool _wasHealthy;
    private ExitWatch? _exit;
    private IDisposable? _healthWatch;

    public bool IsReady { get; private set; }

    public bool IsComplete { get; private set; }

    private SwarmTaskStatus Status => task.Status.Current;

    private bool IsRunning => Status.State == TaskState.Running;

    private bool HasExited => _exit?.HasEnded == true;

    public async Task<ContainerObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        if (!IsRunning && !_isStarted)
        {
            return Created;
        }

        if (IsRunning && !HasExited && _suspension is { MustStop: true })
        {
            await EndStepAsync();
            await _suspension.StopAsync(cancellationToken);
        }

        if (_suspension is { HasBegun: true })
        {
            return Exited with { Id = Status.Container.ContainerId };
        }

        if (IsRunning && _exit is null)
        {
            if (Status.Err.Length > 0)
            {
                // The error of an earlier attempt is over once the runtime answers.
                Report(await task.Controller.GetStatusAsync(cancellationToken));
            }

            WatchExit(cancellationToken);
        }

        var observed = HasExited ? Exited : await ObserveHealthAsync(cancellationToken);
        return HasExited ? Exited : observed;
    }

    public async Task<TimeSpan> WhileUpAsync(
        ContainerObservation observed, Func<bool> passesChecks, CancellationToken cancellationToken)
    {
        var isResuming = _suspension is { IsEnding: true };
        _wasHealthy |= (IsRunning && !isResuming) || observed.Health == HealthState.Healthy;
        if (observed.Health == HealthState.Unhealthy && (_wasHealthy || !task.Expanded.MayStartSlowly))
        {
            throw await StopUnhealthyAsync(cancellationToken);
        }

        if (!_wasHealthy)
        {
            return StartingPoll;
        }

        IsReady = passesChecks();
        if (IsReady && !IsRunning)
        {
            return TimeSpan.Zero;
        }

        if (IsReady && isResuming)
        {
            await _suspension!.EndAsync(cancellationToken);
        }
        else if (isResuming)
        {
            routedPorts?.Wake();
            return StartingPoll;
        }

        var hasNewVersion = (task.Controller.ServerVersion ?? Status.ServerVersion) != Status.ServerVersion;
        if (task.Controller.NestedVolumes?.Count > Status.NestedVolumes.Count || hasNewVersion)
        {
            // An earlier release has started it.
            task.Status.ReportNotes();
        }

        if (_exit is null)
        {
            WatchExit(cancellationToken);
            routedPorts?.Wake();
        }

        // A load balancer's backend must not wait for the next poll. After an exit, only the wait is asked: an engine
        // that shuts down still answers that.
        _healthWatch ??= _container?.Watch(observed.Id, changed, _exit!.NoteExit, time);
        return observed.HealthPoll ?? Timeout.InfiniteTimeSpan;
    }

    public async Task<TimeSpan?> WhileDownAsync(ContainerObservation observed, CancellationToken cancellationToken)
    {
        if (observed.State == RunState.Created)
        {
            return null;
        }

        if (_suspension is { HasBegun: true })
        {
            return task.Assigned().IsSuspended ? Timeout.InfiniteTimeSpan : null;
        }

        await WatchExit(cancellationToken).Result;
        IsComplete = true;
        return TimeSpan.Zero;
    }

    public void NoteDecision(ContainerObservation observed, GuardDecision decision) =>
        task.Status.ReportGuard(decision);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_suspension is { HasBegun: true })
        {
            await _suspension.StartAsync(cancellationToken);
            return;
        }

        await task.Controller.StartAsync(cancellationToken);
        _isStarted = true;
    }

    public async Task EndStepAsync()
    {
        _healthWatch?.Dispose();
        if (_exit is not null)
        {
            await _exit.DisposeAsync();
        }

        _healthWatch = null;
        _exit = null;
        _isStarted = false;
        _wasHealthy = false;
        IsReady = false;
        IsComplete = false;
    }

    public Task AfterErrorAsync(Exception error, CancellationToken cancellationToken) =>
        error is TaskException { IsTemporary: true }
            ? Task.CompletedTask
            : task.Controller.AfterFailureAsync(cancellationToken);

    // Without a health check, a container counts as running from its start until the wait returns.
    private async Task<ContainerObservation> ObserveHealthAsync(CancellationToken cancellationToken)
    {
        if (_container is null)
        {
            return Running;
        }

        ContainerObservation observed;
        try
        {
            observed = await _container.ObserveAsync(cancellationToken);
        }
        catch (TaskException e) when (HasExited || (_exit is not null && !e.IsTemporary))
        {
            // It is gone, or its engine is. The wait knows how it has ended.
            return Exited;
        }

        if (observed.HealthPoll is null)
        {
            _container = null;
            return Running;
        }

        return observed.IsUp ? observed : Exited;
    }

    // The task has failed even if the container exits with status 0.
    private async Task<TaskException> StopUnhealthyAsync(CancellationToken cancellationToken)
    {
        await _container!.StopAsync(timeout: null, cancellationToken);
        var code = (await task.Controller.GetStatusAsync(cancellationToken))?.ExitCode ?? 0;
        return code == 0 ? new TaskException(Unhealthy) : TaskException.OfExit(code, Unhealthy);
    }

    private ExitWatch WatchExit(CancellationToken cancellationToken) =>
        _exit ??= new ExitWatch(token => task.Controller.WaitAsync(Report, token), changed, cancellationToken);

    private void Report(ContainerStatus? container) => task.Status.Report(Status.State, Status.Message, "", container);
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Guarding;
using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

/// <summary>Takes one task from state to state (AGT-3) until it is removed.</summary>
internal sealed partial class TaskRunner
{
    private const int MaxBackoffFactor = 10;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly IExecutor _executor;
    private readonly TaskInputs _inputs;
    private readonly TimeProvider _time;
    private readonly Action<string, SwarmTaskStatus> _report;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _resolved = New();
    private readonly TaskPrefetcher _prefetcher;
    private CancellationTokenSource _step = new();
    private TaskCompletionSource _changed = New();
    private SwarmTask _task;
    private SwarmTaskStatus _status;
    private ITaskController? _controller;
    private SwarmTask? _expanded;
    private int _failures;
    private Task _running = Task.CompletedTask;

    public TaskRunner(SwarmTask task, IExecutor executor, TaskInputs inputs, TimeProvider time, Action<string, SwarmTaskStatus> report)
    {
        _task = task;
        _status = task.Status?.Clone() ?? new SwarmTaskStatus { State = TaskState.Assigned };
        (_executor, _inputs, _time, _report) = (executor, inputs, time, report);
        _prefetcher = new TaskPrefetcher(executor, time);
        _prefetcher.Request(task.Prefetch);
    }

    /// <summary>Null for an executor without volumes.</summary>
    public StartGuard? Guard { get; init; }

    public SwarmTaskStatus Status => Volatile.Read(ref _status);

    /// <summary>The task as it was assigned last.</summary>
    public SwarmTask Assigned => Volatile.Read(ref _task);

    /// <summary>The controller of a task that is prepared and has not ended; otherwise null.</summary>
    public ITaskController? LiveController => Status.State is >= TaskState.Ready and <= TaskState.Running ? _controller : null;

    /// <summary>Begins, when what was there of an earlier assignment of the task has been removed.</summary>
    public void Start(Task? removal = null) => _running = removal is null ? RunAsync() : RunAfterAsync(removal);

    /// <summary>The assignment as it is now; one with a lower desired state is an old one.</summary>
    public void Update(SwarmTask task)
    {
        if (task.DesiredState < _task.DesiredState)
        {
            return;
        }

        var isNew = task.DesiredState != _task.DesiredState;
        var previous = Interlocked.Exchange(ref _task, task);
        if (!previous.RoutedPorts.Equals(task.RoutedPorts))
        {
            _ports?.Wake();
            _portsChanged.Set();
        }

        _supervisor?.Wake();
        _prefetcher.Request(task.Prefetch);
        if (!isNew)
        {
            return;
        }

        if (task.DesiredState >= TaskState.Shutdown)
        {
            // What runs now was begun for the old wish. A wish for more is no reason to begin it again.
            _step.Cancel();
        }

        _changed.TrySetResult();
    }

    /// <summary>Stops following the task; it goes on running.</summary>
    public async Task StopAsync()
    {
        _stop.Cancel();
        await _running;
        if (_controller is not null)
        {
            await _controller.DisposeAsync();
        }
    }

    /// <summary>Stops the task and removes what it left.</summary>
    /// <param name="timeout">Ends the attempts, but not one that is under way.</param>
    /// <param name="cancellationToken">Ends all.</param>
    /// <returns>Why something of it may be left; null when nothing is.</returns>
    public async Task<TaskException?> RemoveAsync(CancellationToken timeout, CancellationToken cancellationToken)
    {
        _stop.Cancel();
        await _running;
        var removal = new TaskRemoval(() => _controller ??= _executor.CreateController(_task, _inputs.FilesOf(_task)), _time);
        var failure = await removal.RunAsync(timeout, cancellationToken);
        _inputs.FilesOf(_task).Remove();
        SavedLogs?.Delete(_task.Id);
        if (_controller is not null)
        {
            await _controller.DisposeAsync();
        }

        return failure;
    }

    private async Task RunAfterAsync(Task removal)
    {
        try
        {
            await removal.OrCancelledAsync(_stop.Token);
        }
        catch (OperationCanceledException)
        {
            // The agent stops, or the task is removed again.
        }

        await RunAsync();
    }

    private async Task RunAsync()
    {
        var isResolved = await ResolveAsync();
        _resolved.TrySetResult();
        if (!isResolved)
        {
            return;
        }

        while (!_stop.IsCancellationRequested)
        {
            _changed = New();
            _step = new CancellationTokenSource();
            using var link = _stop.Token.Register(_step.Cancel);

            // The wish is read only when an update can cancel this step and wake this loop: one that comes between would be lost.
            Interlocked.MemoryBarrier();
            var task = Volatile.Read(ref _task);
            var (step, state, message) = TaskStateMachine.Next(_status.State, task.DesiredState);
            if (step == TaskStep.None)
            {
                await IdleAsync();
                continue;
            }

            await DoAsync(step, state, message, task);
        }
    }

    private async Task<bool> ResolveAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            _changed = New();
            try
            {
                // One that is to end, or has, needs no templates.
                var isNeeded = _status.State <= TaskState.Running && Assigned.DesiredState <= TaskState.Complete;
                if (isNeeded && _status.State < TaskState.Ready && _task.Spec?.Container?.PullOptions?.RegistryAuth == TaskDatabase.Withheld)
                {
                    throw new TaskException("waiting for a manager to resend the registry credentials", isTemporary: true);
                }

                var task = isNeeded ? await _inputs.ExpandAsync(_task, _stop.Token) : _task;
                _controller = _executor.CreateController(task, _inputs.FilesOf(_task));
                _expanded = task;
                _ports = CreatePortMonitor(_controller);
                _supervisor = CreateSupervisor(task, _controller);
                return true;
            }
            catch (OperationCanceledException)
            {
                return false;
            }
            catch (TaskException e) when (e.IsTemporary)
            {
                ReportObstacle(e.Message);
                await PauseAsync();
            }
            catch (TaskException e)
            {
                if (_status.State <= TaskState.Running)
                {
                    var end = _status.State < TaskState.Starting ? TaskState.Rejected : TaskState.Failed;
                    Report(end, "resolving controller failed", e.Message, null);
                }

                return false;
            }
        }

        return false;
    }

    private async Task DoAsync(TaskStep step, TaskState state, string message, SwarmTask task)
    {
        var stopsUnstartedTask = step == TaskStep.Shutdown && _status.State < TaskState.Starting;
        if (stopsUnstartedTask && _executor.EngineHealth?.Fault is not null)
        {
            // It was never started, so its replacement need not wait for the engine.
            _controller!.Abandon();
            Report(state, message, "", null);
            return;
        }

        try
        {
            await CallAsync(step, task, _step.Token);
            _failures = 0;

            // The container id is a task's default host name, which peers must resolve before the task is healthy (NET-14).
            // Without its engine, a container can only be found by its id.
            var needsId = task.Networks.Count > 0 || _executor.EngineHealth is not null;
            var hasStatus = step == TaskStep.Prepare
                ? needsId
                : state >= TaskState.Starting && step != TaskStep.Advance;
            var container = hasStatus ? await _controller!.GetStatusAsync(_stop.Token) : null;
            var ports = step == TaskStep.Start ? await _controller!.GetPortsAsync(_stop.Token) : null;
            Report(state, message, "", container, ports);
        }
        catch (OperationCanceledException) when (_step.IsCancellationRequested)
        {
            // The wish has changed, or the agent stops.
        }
        catch (OperationCanceledException)
        {
            // Something inside ran out of time: without a pause this would try without end.
            await PauseAsync();
        }
        catch (TaskCompletedException)
        {
            Report(TaskState.Complete, "finished", "", await TryGetStatusAsync());
        }
        catch (ContainerEndedException e)
        {
            var isComplete = e.Error.Length == 0;
            var end = isComplete ? TaskState.Complete : TaskState.Failed;
            Report(end, "finished", e.Error, e.Status, cause: StatusCause.Exit);
        }
        catch (ImageVolumesException e)
        {
            var container = new ContainerStatus { ImageVolumes = e.Volumes };
            Report(_status.State, "waiting for the volumes of its image", "", container);
            await ChangedAsync();
        }
        catch (Exception e) when (e is TaskException { IsTemporary: true } || DiskErrors.IsFull(e))
        {
            ReportObstacle(e.Message);
            await PauseAsync(step is TaskStep.Prepare or TaskStep.Start ? Math.Min(1 + (_failures++ / 2), MaxBackoffFactor) : 1);
        }
#pragma warning disable CA1031 // A task whose runner ends with an error nobody has foreseen would never change its state again.
        catch (Exception e)
#pragma warning restore CA1031
        {
            var container = await TryGetStatusAsync();
            var activity = _status.State < TaskState.Running ? _status.Message : "started";
            var cause = e is TaskException { ExitCode: not 0 } ? StatusCause.Exit : StatusCause.Executor;
            Report(TaskStateMachine.OnError(_status.State), activity, e.Message, container, cause: cause);
        }
    }

    private Task CallAsync(TaskStep step, SwarmTask task, CancellationToken cancellationToken) => step switch
    {
        TaskStep.Prepare => PrepareAsync(cancellationToken),
        TaskStep.Start => WatchingPortsAsync(
            _supervisor?.RunAsync(untilHealthy: true, cancellationToken) ?? StartAsync(cancellationToken)),
        TaskStep.Wait => WatchingPortsAsync(
            _prefetcher.DuringAsync(WaitAsync(cancellationToken), () => _status.PrefetchedFor, ReportPrefetch)),
        TaskStep.Shutdown => ShutdownAsync(task, cancellationToken),
        _ => _controller!.UpdateAsync(task, cancellationToken),
    };

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (Guard is not null)
        {
            await Guard.BeforePrepareAsync(_expanded!, ReportGuard, cancellationToken);
        }

        await _controller!.PrepareAsync(cancellationToken);
        if (Guard is not null && _expanded!.Spec?.OneOff is not null)
        {
            // Its session starts the container as soon as it is READY.
            await Guard.BeforeStartAsync(_expanded, ReportGuard, cancellationToken);
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        if (Guard is not null)
        {
            await Guard.BeforeStartAsync(_expanded!, ReportGuard, cancellationToken);
        }

        await _controller!.StartAsync(cancellationToken);
        await WaitUntilReadyAsync(cancellationToken);
    }

    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (_supervisor is not null)
        {
            await _supervisor.RunAsync(untilHealthy: false, cancellationToken);
            return;
        }

        if (_status.Err.Length > 0)
        {
            // The error of an earlier attempt is over once the runtime answers.
            Report(_status.State, _status.Message, "", await _controller!.GetStatusAsync(cancellationToken));
        }

        await _controller!.WaitAsync(status => Report(_status.State, _status.Message, "", status), cancellationToken);
    }

    // Only news is reported: a step is retried every second, and each report is a write to the Raft log.
    private void ReportObstacle(string error)
    {
        if (_status.Err != error)
        {
            Report(_status.State, _status.Message, error, _status.Container);
        }
    }

    private async Task ShutdownAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        if (task.StopTimeout is not null)
        {
            await _controller!.UpdateAsync(task, cancellationToken);
        }

        await _controller!.ShutdownAsync(cancellationToken);
        if (_supervisor?.IsHeldByClient == true)
        {
            // The tool that has stopped it would start it beside its successor.
            await SaveLogAsync(cancellationToken);
            await _controller.RemoveAsync(cancellationToken);
        }
    }

    private async Task<ContainerStatus?> TryGetStatusAsync()
    {
        try
        {
            return await _controller!.GetStatusAsync(_stop.Token);
        }
        catch (Exception e) when (e is TaskException or OperationCanceledException)
        {
            return _status.Container;
        }
    }

    private void Report(
        TaskState state,
        string message,
        string error,
        ContainerStatus? container,
        PortStatus? ports = null,
        StatusCause cause = StatusCause.Executor)
    {
        lock (_reporting)
        {
            if (container is { Lifecycle: null } && _status.Container?.Lifecycle is { } lifecycle)
            {
                container.Lifecycle = lifecycle;
            }

            var status = new SwarmTaskStatus
            {
                State = state,
                Message = message,
                Err = error,
                Cause = state > TaskState.Running && error.Length > 0 ? cause : StatusCause.Unspecified,
                Container = container ?? _status.Container,

                // What has ended publishes nothing any more.
                PortStatus = state > TaskState.Running ? null : ports ?? _status.PortStatus,
                Timestamp = Timestamp.FromDateTimeOffset(_time.GetUtcNow()),
                PrefetchedFor = _status.PrefetchedFor,
                PrefetchError = _status.PrefetchError,
                Warnings = { _status.Warnings.Union(Warnings) },
            };
            AddNotes(status);
            Volatile.Write(ref _status, status);
            if (state > TaskState.Running)
            {
                // What has ended never begins again: its secrets need not outlive it.
                _inputs.FilesOf(_task).Remove();
            }

            _report(_task.Id, status);
        }
    }

    // Only news is reported, because a task can wait for days and each report is a write to the Raft log.
    private void ReportGuard(GuardDecision decision)
    {
        lock (_reporting)
        {
            var status = new SwarmTaskStatus(_status) { WaitsForVolume = decision.WaitReason.Length > 0 };
            if (status.WaitsForVolume || _status.WaitsForVolume)
            {
                status.Err = decision.WaitReason;
            }

            status.Warnings.AddRange(decision.Warnings.Except(_status.Warnings));
            if (!status.Equals(_status))
            {
                Volatile.Write(ref _status, status);
                _report(_task.Id, status);
            }
        }
    }

    private void ReportPrefetch(ImagePrefetch request, string error)
    {
        lock (_reporting)
        {
            Volatile.Write(ref _status, new SwarmTaskStatus(_status) { PrefetchedFor = request.RequestedAt, PrefetchError = error });
            _report(_task.Id, _status);
        }
    }

    private async Task ChangedAsync()
    {
        try
        {
            await _changed.Task.OrCancelledAsync(_stop.Token);
        }
        catch (OperationCanceledException)
        {
            // The agent stops: the loop sees it.
        }
    }

    private async Task PauseAsync(int factor = 1)
    {
        try
        {
            await _changed.Task.WithinAsync(RetryPause * factor, _time, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            // The agent stops: the loop sees it.
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Tasks;

/// <summary>Takes one task from state to state (AGT-3) until it is removed.</summary>
internal sealed partial class TaskRunner
{
    private static readonly Backoff Retries =
        Backoff.Linear(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    private readonly IExecutor _executor;
    private readonly TaskInputs _inputs;
    private readonly TimeProvider _time;
    private readonly Action<string, SwarmTaskStatus> _report;
    private readonly TaskStatusWriter _writer;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _resolved = New();
    private readonly TaskPrefetcher _prefetcher;
    private CancellationTokenSource _step = new();
    private TaskCompletionSource _changed = New();
    private SwarmTask _task;
    private ITaskController? _controller;
    private TaskGuard? _guard;
    private volatile ContainerSupervisor? _supervisor;
    private int _failures;
    private Task _running = Task.CompletedTask;

    public TaskRunner(SwarmTask task, IExecutor executor, TaskInputs inputs, TimeProvider time, Action<string, SwarmTaskStatus> report)
    {
        _task = task;
        var status = task.Status?.Clone() ?? new SwarmTaskStatus { State = TaskState.Assigned };
        _writer = new TaskStatusWriter(status, Publish, time);
        (_executor, _inputs, _time, _report) = (executor, inputs, time, report);
        _prefetcher = new TaskPrefetcher(() => Assigned, executor, time);
        _prefetcher.Request(task.Prefetch);
    }

    /// <summary>Null for an executor without volumes.</summary>
    public StartGuard? Guard { get; init; }

    public SwarmTaskStatus Status => _writer.Current;

    /// <summary>The task as it was assigned last.</summary>
    public SwarmTask Assigned => Volatile.Read(ref _task);

    /// <summary>The controller of a task that is prepared and has not ended; otherwise null.</summary>
    public ITaskController? LiveController => Status.State is >= TaskState.Ready and <= TaskState.Running ? _controller : null;

    /// <summary>Also that of an ended task, whose container may still exist.</summary>
    public ITaskController? CurrentController => _controller;

    /// <summary>
    /// A new session lacks the task, and nobody has asked for its removal. The managers may have been restored from a
    /// backup, so its anonymous volumes stay.
    /// </summary>
    public bool IsForgotten { get; set; }

    /// <summary>Begins, when what was there of an earlier assignment of the task has been removed.</summary>
    public void Start(Task? removal = null) => _running = removal is null ? RunAsync() : RunAfterAsync(removal);

    /// <summary>The assignment as it is now; one with a lower desired state is an old one.</summary>
    public void Update(SwarmTask task)
    {
        if (task.DesiredState < _task.DesiredState)
        {
            return;
        }

        if (task.Status?.State == TaskState.Running)
        {
            _writer.NoteListedAsRunning();
        }

        var isNew = task.DesiredState != _task.DesiredState;
        var previous = Interlocked.Exchange(ref _task, task);
        var hasSamePorts = previous.RoutedPorts.Equals(task.RoutedPorts) && Equals(previous.Readiness, task.Readiness);
        _supervisor?.Wake(hasNewPorts: !hasSamePorts);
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

    /// <summary>False while managers that had the task as RUNNING would count a dead container as ready.</summary>
    public async Task<bool> IsStatusCurrentAsync(CancellationToken cancellationToken)
    {
        var reported = new SwarmTask { Status = _writer.Published };
        if (!reported.IsServing())
        {
            // Managers ignore an earlier state.
            return reported.Status.State >= TaskState.Running;
        }

        try
        {
            var container = _controller is null ? null : await _controller.GetStatusAsync(cancellationToken);
            return container?.Pid > 0 && ReferenceEquals(reported.Status, Status);
        }
        catch (TaskException)
        {
            return false;
        }
    }

    /// <summary>Stops following the task; it goes on running.</summary>
    public async Task StopAsync()
    {
        _stop.Cancel();
        await _running;
        await StopSavingLogAsync();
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
        var removal = new TaskRemoval(ControllerForRemoval, _time) { AfterShutdown = () => SaveLogAsync(SaveTimeout) };
        var failure = await removal.RunAsync(timeout, cancellationToken);
        _inputs.FilesOf(_task).Remove();
        await StopSavingLogAsync();
        LegacyLogs?.Delete(_task.Id);
        if (_controller is not null)
        {
            await _controller.DisposeAsync();
        }

        return failure;
    }

    private ITaskController ControllerForRemoval()
    {
        _controller ??= _executor.CreateController(_task, _inputs.FilesOf(_task));
        StartSavingLog(_controller);
        if (IsForgotten)
        {
            _controller.KeepVolumes();
        }

        return _controller;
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
            var (step, state, message) = TaskStateMachine.Next(Status.State, task.DesiredState);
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
                var isNeeded = Status.State <= TaskState.Running && Assigned.DesiredState <= TaskState.Complete;
                var lacksCredentials = _task.Spec?.Container?.PullOptions?.RegistryAuth == TaskDatabase.Withheld;
                if (isNeeded && Status.State < TaskState.Ready && lacksCredentials)
                {
                    throw new TaskException("waiting for a manager to resend the registry credentials", isTemporary: true);
                }

                var task = isNeeded ? await _inputs.ExpandAsync(_task, _stop.Token) : _task;
                _controller = _executor.CreateController(task, _inputs.FilesOf(_task));
                StartSavingLog(_controller);
                _guard = Guard?.For(task);
                if (_guard is not null)
                {
                    _prefetcher.BeforeAnswerAsync = _guard.ReportDirectoriesAsync;
                }

                var supervised = new SupervisedTask(task, () => Assigned, _controller, _guard, _writer);
                _supervisor = new ContainerSupervisor(supervised, _time);
                return true;
            }
            catch (OperationCanceledException)
            {
                return false;
            }
            catch (TaskException e) when (e.IsTemporary)
            {
                _writer.ReportObstacle(e.Message);
                await PauseAsync(Retries.First);
            }
            catch (TaskException e)
            {
                if (Status.State <= TaskState.Running)
                {
                    var end = Status.State < TaskState.Starting ? TaskState.Rejected : TaskState.Failed;
                    _writer.Report(end, "resolving controller failed", e.Message, null);
                }

                return false;
            }
        }

        return false;
    }

    private async Task DoAsync(TaskStep step, TaskState state, string message, SwarmTask task)
    {
        var stopsUnstartedTask = step == TaskStep.Shutdown && Status.State < TaskState.Starting;
        if (stopsUnstartedTask && _executor.EngineHealth?.Fault is not null)
        {
            // It was never started, so its replacement need not wait for the engine.
            _controller!.Abandon();
            _writer.Report(state, message, "", null);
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
            _writer.Report(state, message, "", container, ports);
        }
        catch (OperationCanceledException) when (_step.IsCancellationRequested)
        {
            // The wish has changed, or the agent stops.
        }
        catch (OperationCanceledException)
        {
            // Something inside ran out of time: without a pause this would try without end.
            await PauseAsync(Retries.First);
        }
        catch (TaskCompletedException)
        {
            _writer.Report(TaskState.Complete, "finished", "", await TryGetStatusAsync());
        }
        catch (JobInterruptedException e)
        {
            _writer.Report(TaskState.Shutdown, "interrupted", e.Message, await TryGetStatusAsync());
        }
        catch (ContainerEndedException e)
        {
            var isComplete = e.Error.Length == 0;
            var end = isComplete ? TaskState.Complete : TaskState.Failed;
            _writer.Report(end, "finished", e.Error, e.Status, cause: StatusCause.Exit);
        }
        catch (ImageVolumesException e)
        {
            var container = new ContainerStatus { ImageVolumes = e.Volumes };
            _writer.Report(Status.State, "waiting for the volumes of its image", "", container);
            await ChangedAsync();
        }
        catch (Exception e) when (e is TaskException { IsTemporary: true } || DiskErrors.IsFull(e))
        {
            _writer.ReportObstacle(e.Message);
            await PauseAsync(step is TaskStep.Prepare or TaskStep.Start ? Retries.At(_failures++ / 2) : Retries.First);
        }
#pragma warning disable CA1031 // A task whose runner ends with an error nobody has foreseen would never change its state again.
        catch (Exception e)
#pragma warning restore CA1031
        {
            var container = await TryGetStatusAsync();
            var activity = Status.State < TaskState.Running ? Status.Message : "started";
            var cause = e is TaskException { ExitCode: not 0 } ? StatusCause.Exit : StatusCause.Executor;
            _writer.Report(TaskStateMachine.OnError(Status.State), activity, e.Message, container, cause: cause);
        }
    }

    private Task CallAsync(TaskStep step, SwarmTask task, CancellationToken cancellationToken) => step switch
    {
        TaskStep.Prepare => PrepareAsync(cancellationToken),
        TaskStep.Start => _supervisor!.RunAsync(untilReady: true, cancellationToken),
        TaskStep.Wait => _prefetcher.DuringAsync(
            _supervisor!.RunAsync(untilReady: false, cancellationToken),
            () => Status.PrefetchedFor,
            _writer.ReportPrefetch),
        TaskStep.Shutdown => ShutdownAsync(task, cancellationToken),
        _ => _controller!.UpdateAsync(task, cancellationToken),
    };

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (_guard is not null)
        {
            await _guard.BeforePrepareAsync(_writer.ReportGuard, cancellationToken);
        }

        await _controller!.PrepareAsync(cancellationToken);
        if (_guard is not null)
        {
            await _guard.BeforeSessionAsync(_writer.ReportGuard, cancellationToken);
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
            await SaveLogAsync(TimeSpan.FromSeconds(0.5));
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
            return Status.Container;
        }
    }

    private void Publish(SwarmTaskStatus status)
    {
        if (status.State > TaskState.Running)
        {
            // What has ended never begins again: its secrets need not outlive it.
            _inputs.FilesOf(_task).Remove();
        }

        _report(_task.Id, status);
        _saver?.Observe(status);
    }

    // If the agent stops, the loop sees it.
    private async Task ChangedAsync() => await _changed.Task.OrCancelledAsync(_stop.Token).ConfigureAwait(
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    private async Task PauseAsync(TimeSpan pause)
    {
        try
        {
            await _changed.Task.WithinAsync(pause, _time, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            // The agent stops: the loop sees it.
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

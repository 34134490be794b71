using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;

namespace SwarmOrleans.Tests.Unit.Agent.Restarting;

/// <summary>An executor with one container, which does what an engine would.</summary>
internal sealed class FakeContainer(TimeProvider clock) : IExecutor, ITaskController, IRestartableContainer
{
    private AsyncSignal? _changed;
    private Cause _cause;
    private Action? _exited;
    private TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ContainerObservation Now { get; private set; } = new("c", RunState.Created);

    public bool HasHealthCheck { get; set; }

    public int Starts { get; private set; }

    /// <summary>Why the engine refuses starts; null if it does not.</summary>
    public string? Refusal { get; set; }

    public bool IsEngineDown { get; set; }

    /// <summary>A stop lasts until it is cancelled.</summary>
    public bool IgnoresStops { get; set; }

    public bool IsWithdrawn { get; private set; }

    public bool IsRemoved { get; private set; }

    public List<LogMessage> Log { get; } = [];

    public TimeSpan? LastStopTimeout { get; private set; }

    public IRestartableContainer Restartable => this;

    public IPortScanner? PortScanner { get; set; }

    public string HealthOutput { get; set; } = "";

    /// <summary>Its state at each drain.</summary>
    public List<RunState> Drains { get; } = [];

    public IAsyncEnumerable<LogMessage> ReadLogsAsync(
        LogSubscriptionOptions options, CancellationToken cancellationToken)
    {
        if (IsRemoved)
        {
            throw new TaskException("no such container");
        }

        var tail = options.Tail < 0 ? Log.TakeLast((int)(-options.Tail - 1)) : Log;
        var lines = tail.Where(line => line.Timestamp.CompareTo(options.Since) >= 0).Select(line => line.Clone());
        return lines.ToList().ToAsyncEnumerable();
    }

    public void Exit(int code, Cause cause = Cause.Exited)
    {
        _cause = cause;
        _exited?.Invoke();
        Set(Now with { State = RunState.Exited, Pid = 0, ExitCode = code, FinishedAt = clock.GetUtcNow() });
        _end.TrySetResult();
    }

    public void Start()
    {
        Starts++;
        _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var health = HasHealthCheck ? HealthState.Unknown : HealthState.Healthy;
        var time = clock.GetUtcNow().AddTicks(Starts);
        Set(Now with { State = RunState.Running, Pid = Starts, ExitCode = 0, StartedAt = time, Health = health });
    }

    public void Set(ContainerObservation now)
    {
        Now = now;
        _changed?.Set();
    }

    public Task<ContainerObservation> ObserveAsync(CancellationToken cancellationToken) => IsEngineDown
        ? Task.FromException<ContainerObservation>(new TaskException("the engine is down", isTemporary: true))
        : Task.FromResult(Now);

    public IDisposable Watch(string containerId, AsyncSignal changed, Action exited, TimeProvider time)
    {
        _exited = exited;
        _changed = changed;
        return new Subscription(this);
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (Refusal is not null)
        {
            throw new StartRefusedException(Refusal);
        }

        Start();
        return Task.CompletedTask;
    }

    public Task DrainAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        Drains.Add(Now.State);
        return Task.CompletedTask;
    }

    public Task StopAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        LastStopTimeout = timeout;
        return IgnoresStops
            ? new TaskCompletionSource().Task.OrCancelledAsync(cancellationToken)
            : ShutdownAsync(cancellationToken);
    }

    public Task UnpauseAsync(CancellationToken cancellationToken)
    {
        Set(Now with { State = RunState.Running });
        return Task.CompletedTask;
    }

    public Task ShutdownAsync(CancellationToken cancellationToken)
    {
        if (Now.State is RunState.Running or RunState.Paused)
        {
            Exit(0, Cause.EngineClient);
        }

        return Task.CompletedTask;
    }

    public Task RemoveAsync(CancellationToken cancellationToken)
    {
        IsRemoved = true;
        return Task.CompletedTask;
    }

    public Task<Cause> FindCauseAsync(
        ContainerObservation exited, TimeProvider time, CancellationToken cancellationToken) => Task.FromResult(_cause);

    public Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ContainerStatus?>(new() { ContainerId = Now.Id, Pid = Now.Pid, ExitCode = Now.ExitCode });

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await _end.Task.OrCancelledAsync(cancellationToken);
        if (Now.ExitCode != 0)
        {
            throw TaskException.OfExit(Now.ExitCode, "");
        }
    }

    public void Withdraw() => IsWithdrawn = true;

    public void Readmit() => IsWithdrawn = false;

    public Task RestoreAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task AttachAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task PrepareAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new NodeDescription());

    public Task ConfigureAsync(Node node, CancellationToken cancellationToken) => Task.CompletedTask;

    public ITaskController CreateController(SwarmTask task, ITaskFiles files) => this;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Subscription(FakeContainer container) : IDisposable
    {
        public void Dispose() => container._exited = null;
    }
}

using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Agent.Monitoring;
using SwarmOrleans.Agent.Releases;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Sessions;

/// <summary>A node's agent: maintains a session with a manager, runs assigned tasks and reports their status (AGT-1). Losing a manager never stops a task.</summary>
public sealed partial class SwarmAgent(AgentOptions options)
{
    // A dead manager loses thousands of sessions at once. Their handshakes must not compete with the election and the first writes.
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(750), ReconnectJitter = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RootSpread = TimeSpan.FromSeconds(10);

    private readonly IExecutor _executor = options.ClusterVolumes is { } volumes ? new MountingExecutor(options.Executor, volumes) : options.Executor;
    private readonly StatusReporter _reporter = new();
    private readonly StreamAcceptor _streams = new(options.StreamHandlers, options.Logger);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ILogger _logger = options.Logger;
    private readonly CloneRefusals _refusals = new(options.TimeProvider, options.Logger);
    private readonly Heartbeats _heartbeats =
        new(options.Conditions, options.Usage, options.TimeProvider, options.Listeners);
    private readonly TaskConfirmer _confirmer = new(options.TimeProvider);
    private string _sessionId = "";
    private Node? _node;
    private VolumeGuard? _guard;
    private volatile Worker? _worker;
    private bool _hasRun;
    private bool _hadSession;
    private TimeSpan _backoff;
    private IEnumerable<NetworkPosition> _networkPositions = [];

    /// <summary>Completes with the first session.</summary>
    public Task Ready => _ready.Task;

    /// <summary>Calls the manager of the latest session; null before the first.</summary>
    public CallInvoker? Manager { get; private set; }

    /// <summary>How many tasks of services run on this node; null if that is unknown.</summary>
    public Task<int?> CountRunningAsync(CancellationToken cancellationToken) =>
        RunningTasks.CountAsync(_worker, options.Executor.GuardedEngine, options.TimeProvider, cancellationToken);

    /// <summary>Tells the managers that the machine shuts down. Without a session it never completes.</summary>
    public Task AnnounceShutdownAsync() => _confirmer.AnnounceShutdownAsync();

    /// <summary>Runs until cancelled, once.</summary>
    /// <param name="stopTasks">Asked at the end: true to stop the tasks, false to leave them running for adoption.</param>
    /// <param name="cancellationToken">Ends the agent.</param>
    /// <exception cref="NodeRemovedException">The node was removed; its tasks have been stopped.</exception>
    public async Task RunAsync(Func<bool> stopTasks, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _hasRun, true))
        {
            throw new InvalidOperationException("the agent was already started");
        }

        var inputs = new TaskInputs(new DependencySet(), options.FilesDirectory, DescribeAsync);
        var worker = new Worker(_executor, options.Database, inputs, options.TimeProvider, _reporter)
        {
            Logger = options.Logger,
            Archive = _archive,
            LegacyLogs = _archive is null ? null : new(Path.Combine(options.LogDirectory, "saved-logs")),
        };
        if (options.Executor.GuardedEngine is { } engine)
        {
            _guard = new VolumeGuard(engine, worker.StateOf, options.TimeProvider, options.Logger);
            worker.Guard = _guard.Starts;
        }

        worker.Adopt(firstSession: Ready);
        _worker = worker;
        using var stopLoops = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var mounting = options.ClusterVolumes?.RunAsync(stopLoops.Token) ?? Task.CompletedTask;
        var archiving = _archive?.RunAsync(stopLoops.Token) ?? Task.CompletedTask;
        var recording = options.Downtimes?.RunAsync(stopLoops.Token) ?? Task.CompletedTask;
        options.Usage?.MeasureDisk = options.Conditions is { } monitor ? monitor.MeasureFullestDisk : null;
        var sampling = options.Usage?.RunAsync(worker.ServiceTasks, stopLoops.Token) ?? Task.CompletedTask;
        var watching = options.Conditions?.RunAsync(worker.ServiceTasks, stopLoops.Token) ?? Task.CompletedTask;
        var listening = options.Listeners?.RunAsync(worker.ServiceTasks, stopLoops.Token) ?? Task.CompletedTask;
        var inspections = new InspectionServer(worker.ControllerOf, options.DisablesExec, options.TimeProvider)
        {
            FindReplacedSources = (id, stop) => new ReplacedBinds(HostSources.Local, "/proc")
                .FindSourcesAsync(worker.ServiceTasks(), id, options.TimeProvider, stop),
        };
        options.StreamHandlers[StreamNames.LiveTask] = inspections.ServeAsync;
        options.StreamHandlers[StreamNames.BackendProbe] =
            new BackendProbe(worker.ControllerOf, options.TimeProvider).ServeAsync;
        if (!options.DisablesExec)
        {
            options.StreamHandlers[ExecSession.Protocol] = (stream, stop) =>
                ExecServer.ServeAsync(stream, id => worker.Select(new LogSelector { TaskIds = { id } }) is [var task] ? task.LiveController : null, options.TimeProvider, stop);
        }

        var wasRemoved = false;
        var lostAt = options.TimeProvider.GetTimestamp();
        try
        {
            while (true)
            {
                await RunOnceAsync(worker, cancellationToken);
                if (_hadSession)
                {
                    lostAt = options.TimeProvider.GetTimestamp();
                }

                var outage = options.TimeProvider.GetElapsedTime(lostAt);
                _backoff = Reconnects.NextBackoff(_backoff, _heartbeats.MaxBackoff, outage);
                var pause = _hadSession ? ReconnectDelay + (ReconnectJitter * options.Random.NextDouble()) : _backoff * options.Random.NextDouble();
                _hadSession = false;
                await Task.Delay(pause, options.TimeProvider, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Asked to end.
        }
        catch (NodeRemovedException)
        {
            // Others run in the place of its tasks.
            wasRemoved = true;
            worker.KeepVolumes();
            throw;
        }
        finally
        {
            _worker = null;
            await _streams.DisposeAsync();
            if (await worker.StopAsync(wasRemoved || stopTasks(), CancellationToken.None) is { } failure)
            {
                LogTasksLeft(failure.Message);
            }

            stopLoops.Cancel();
            await EndedAsync(mounting);
            await EndedAsync(archiving);
            await EndedAsync(recording);
            await EndedAsync(sampling);
            await EndedAsync(watching);
            await EndedAsync(listening);
        }
    }

    private async Task RunOnceAsync(Worker worker, CancellationToken cancellationToken)
    {
        var identity = options.Security?.Current;
        var link = options.Managers.Pick();
        if (link is null)
        {
            return;
        }

        await using (link)
        {
            try
            {
                await _refusals.RetryAsync(
                    () => RunSessionAsync(worker, link, identity, cancellationToken), cancellationToken);
            }
            catch (SessionOutdatedException e)
            {
                // No fault of the manager's.
                LogSessionOutdated(link.Address, e.Message);
            }
            catch (Exception e) when (
                e is RpcException or IOException or TimeoutException or OperationCanceledException or ObjectDisposedException or InvalidDataException
                    or TaskException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (NodeRemovedException.IsSaidBy(e) && await options.ConfirmRemoval(link.Address, cancellationToken))
                {
                    throw new NodeRemovedException(((RpcException)e).Status.Detail);
                }

                LogSessionEnded(link.Address, ReasonOf(e));
                options.Managers.ReportFailure(link);
                options.OnSessionFailed?.Invoke(e);
            }
        }
    }

    private async Task RunSessionAsync(Worker worker, IManagerLink link, NodeIdentity? identity, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var description = await DescribeForSessionAsync(cancellationToken);

        var request = new SessionRequest { Description = description, SessionId = _sessionId, TakesExaminations = options.Diagnostics is not null && link.Invoker is not null };
        request.EngineCondition = options.Conditions?.OfEngine();
        request.Listeners = await DescribeListenersAsync(cancellationToken);
        request.AgentId = options.AgentId;
        request.GroupId = options.LastGroupId();
        request.MachineStart = options.MachineStart;
        request.WasRefused = _refusals.WasRefused;
        await using var messages = link.Dispatcher.SessionAsync(request, ending.Token).GetAsyncEnumerator(ending.Token);
        var first = messages.MoveNextAsync().AsTask();
        try
        {
            if (!await first.WaitAsync(Reconnects.TimeoutAfter(_backoff), options.TimeProvider, cancellationToken))
            {
                throw new IOException("the manager closed the session during registration");
            }
        }
        catch
        {
            ending.Cancel();
            await EndedAsync(first);
            throw;
        }

        _sessionId = messages.Current.SessionId;
        _backoff = TimeSpan.Zero;
        _hadSession = true;
        _refusals.NoteSession();
        Manager = link.Invoker;
        await HandleAsync(messages.Current, link, ending.Token);
        LogSessionBegun(link.Address, _sessionId);
        worker.ReportAll();
        _ready.TrySetResult();
        await EndWithFirstAsync(
            ending,
            ListenAsync(messages, link, ending.Token),
            _heartbeats.RunAsync(link.Dispatcher, _sessionId, ending.Token),
            GuardVolumesAsync(link.Guard, ending.Token),
            AssignAsync(worker, link.Dispatcher, ending.Token),
            (options.ClusterVolumes?.Reporter ?? new UnmountReporter()).RunAsync(_sessionId, link.Dispatcher, ending.Token),
            _reporter.RunAsync(_sessionId, link.Dispatcher, ending.Token),
            _confirmer.RunAsync(_sessionId, link.Dispatcher, worker.IsReportedAsync, ending.Token),
            PublishLogsAsync(worker, link, ending.Token),
            ReportNotesAsync(link.Invoker, ending.Token),
            RunDiagnosticsAsync(link.Invoker, ending.Token),
            ReportLocalVolumesAsync(link.Invoker, ending.Token),
            ReportUsageAsync(link.Invoker, ending.Token),
            WatchDescriptionAsync(description, ending.Token),
            WatchIdentityAsync(identity, ending.Token));
    }

    private static string ReasonOf(Exception failure) => failure switch
    {
        RpcException { Status.Detail.Length: > 0 } rpc => rpc.Status.Detail,
        RpcException { StatusCode: StatusCode.Cancelled or StatusCode.DeadlineExceeded } => "no answer in time",
        _ => failure.Message,
    };

    private static async Task EndWithFirstAsync(CancellationTokenSource ending, params Task[] parts)
    {
        var first = await Task.WhenAny(parts);
        ending.Cancel();
        foreach (var part in parts)
        {
            await EndedAsync(part);
        }

        await first;
    }

    private static async Task EndedAsync(Task part)
    {
        try
        {
            await part;
        }
#pragma warning disable CA1031 // Why it ended is of no interest: it was told to.
        catch (Exception)
#pragma warning restore CA1031
        {
            // Ended.
        }
    }

    private async Task ListenAsync(IAsyncEnumerator<SessionMessage> messages, IManagerLink link, CancellationToken cancellationToken)
    {
        while (await messages.MoveNextAsync())
        {
            await HandleAsync(messages.Current, link, cancellationToken);
        }

        throw new IOException("the manager closed the session");
    }

    private async Task HandleAsync(SessionMessage message, IManagerLink link, CancellationToken cancellationToken)
    {
        if (message.WantsHeartbeat)
        {
            _heartbeats.SendNow();
        }

        options.Managers.Observe(message.Managers);
        options.OnSessionMessage?.Invoke(message);
        options.Diagnostics?.Observe(message);
        options.Executor.Routing?.Observe(message);
        _archive?.Apply(message.SavedLogs);
        options.Executor.LimitLogs(!message.DisableLogLimit);
        options.Conditions?.Adopt(message.Node?.Status);
        _confirmer.Observe(message.Node?.Status);
        _streams.Accept(message, link);
        if (message.Node is null)
        {
            return;
        }

        // What this agent itself has reported is no news to its executor.
        var node = message.Node.Clone();
        (node.Meta, node.Status) = (null, null);
        if (!node.Equals(_node))
        {
            await _executor.ConfigureAsync(message.Node, cancellationToken);
            _node = node;
        }
    }

    private async Task AssignAsync(Worker worker, IDispatcherClient dispatcher, CancellationToken cancellationToken)
    {
        while (true)
        {
            var expected = "";
            var request = new AssignmentsRequest { SessionId = _sessionId, NetworkPositions = { _networkPositions } };
            await foreach (var message in dispatcher.AssignmentsAsync(request, cancellationToken))
            {
                if (message.Type == AssignmentsMessage.Types.Type.Incremental && message.AppliesTo != expected)
                {
                    // Something was missed: the next stream begins with everything.
                    break;
                }

                // A message that fails halfway leaves network items that no position describes.
                _networkPositions = [];
                options.OnAssignments?.Invoke(message);
                _networkPositions = message.NetworkPositions;
                worker.Apply(message);
                options.ClusterVolumes?.Apply(message);
                expected = message.ResultsIn;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (expected.Length == 0)
            {
                throw new IOException("the manager closed the assignment stream");
            }
        }
    }

    // It awaits the delay itself: a cancelled delay tells whoever holds it from another thread.
    private async Task RunDiagnosticsAsync(CallInvoker? manager, CancellationToken cancellationToken) => await (options.Diagnostics is { } diagnostics && manager is not null
        ? diagnostics.RunAsync(manager, _guard?.Sweeper, _worker, cancellationToken)
        : Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, cancellationToken));

    private async Task GuardVolumesAsync(IGuardClient? manager, CancellationToken cancellationToken)
    {
        if (_guard is not null && manager is not null)
        {
            await _guard.RunAsync(manager, cancellationToken);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, cancellationToken);
    }

    private async Task ReportLocalVolumesAsync(CallInvoker? manager, CancellationToken cancellationToken) => await (options.LocalVolumes is { } volumes && manager is not null
        ? volumes.ReportAsync(manager, cancellationToken)
        : Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, cancellationToken));

    private async Task ReportUsageAsync(CallInvoker? manager, CancellationToken cancellationToken) => await (options.Usage is { } usage && manager is not null
        ? usage.ReportAsync(manager, _heartbeats.TryCarry, cancellationToken)
        : Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, cancellationToken));

    // No connection outlives the certificate that it began with.
    private async Task WatchIdentityAsync(NodeIdentity? identity, CancellationToken cancellationToken)
    {
        if (identity is null)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, cancellationToken);
        }

        var next = await options.Security!.WaitForChangeAsync(identity!, cancellationToken);
        if (next.Certificate.Equals(identity!.Certificate))
        {
            // Every node hears of a new root at the same moment, and none is in a hurry.
            await Task.Delay(RootSpread * options.Random.NextDouble(), options.TimeProvider, cancellationToken);
        }

        throw new SessionOutdatedException("the node's certificate or trusted root CAs changed");
    }

    [LoggerMessage(6001, LogLevel.Information, "session {SessionId} with manager {Manager} established")]
    private partial void LogSessionBegun(string manager, string sessionId);

    [LoggerMessage(6002, LogLevel.Warning, "session with manager {Manager} ended: {Reason}")]
    private partial void LogSessionEnded(string manager, string reason);

    [LoggerMessage(6003, LogLevel.Information, "restarting the session with manager {Manager}: {Reason}")]
    private partial void LogSessionOutdated(string manager, string reason);

    [LoggerMessage(6004, LogLevel.Error, "cannot remove tasks, which may still be running: {Reason}")]
    private partial void LogTasksLeft(string reason);

    private sealed class SessionOutdatedException(string reason) : Exception(reason);
}

using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using TaskStatusUpdate = SwarmOrleans.Contracts.UpdateTaskStatusRequest.Types.TaskStatusUpdate;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>
/// What a manager sees of an agent with overlay networking: its own certificate and mTLS connection, its three
/// streams, heartbeats, usage reports and task states, with an agent's timeouts and backoff. It runs nothing, and does
/// not decode packed network items.
/// </summary>
internal sealed class LightAgent(int index, LightFleet fleet, SecurityConfig security, NodeDescription description)
{
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(5);

    private readonly Random _random = new(index);
    private readonly ManagerDialer _dialer = new(security);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Dictionary<string, TaskState> _tasks = [];
    private IEnumerable<NetworkPosition> _positions = [];
    private string _sessionId = "";
    private TimeSpan _backoff;
    private TimeSpan _maxBackoff = Reconnects.DefaultMaxBackoff;
    private volatile bool _isConnected;

    /// <summary>Completes with the first assignments.</summary>
    public Task Ready => _ready.Task;

    /// <summary>It has a session and its assignments.</summary>
    public bool IsConnected => _isConnected;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var outage = Stopwatch.StartNew();
        while (!cancellationToken.IsCancellationRequested)
        {
            var hadSession = await TrySessionAsync(cancellationToken);
            if (hadSession)
            {
                _backoff = TimeSpan.Zero;
                outage.Restart();
            }

            _backoff = Reconnects.NextBackoff(_backoff, _maxBackoff, outage.Elapsed);
            var pause = hadSession
                ? TimeSpan.FromMilliseconds(_random.Next(750, 1000))
                : _backoff * _random.NextDouble();
            await QuietlyAsync(Task.Delay(pause, cancellationToken));
        }
    }

    private static async Task QuietlyAsync(Task task) =>
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<bool> TrySessionAsync(CancellationToken cancellationToken)
    {
        fleet.Counts.AddAttempt();
        var watch = Stopwatch.StartNew();
        var address = fleet.Managers[_random.Next(fleet.Managers.Count)];
        using var channel = await _dialer.TryConnectAsync(address);
        if (channel is null)
        {
            return false;
        }

        fleet.Counts.AddHandshake();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var dispatcher = new Dispatcher.DispatcherClient(channel);
        var request = new SessionRequest { Description = description, SessionId = _sessionId, AgentId = $"{index}" };
        using var session = dispatcher.Session(request, cancellationToken: ending.Token);

        var timeout = Reconnects.TimeoutAfter(fleet.IsReleased ? TimeSpan.Zero : _backoff) - watch.Elapsed;
        var first = session.ResponseStream.MoveNext(CancellationToken.None);
        await QuietlyAsync(first.WaitAsync(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, CancellationToken.None));
        if (!first.IsCompletedSuccessfully || !await first)
        {
            return false;
        }

        _sessionId = session.ResponseStream.Current.SessionId;
        _dialer.Prepare();
        using var logs = new LogBroker.LogBrokerClient(channel)
            .ListenSubscriptions(new ListenSubscriptionsRequest(), cancellationToken: ending.Token);
        var assignments = FollowAssignmentsAsync(dispatcher, ending.Token);
        await Task.WhenAny(ListenAsync(session.ResponseStream), assignments, HeartbeatAsync(channel, ending.Token));
        await ending.CancelAsync();
        await QuietlyAsync(assignments);
        _isConnected = false;
        fleet.Counts.AddLostSession();
        return true;
    }

    private async Task ListenAsync(IAsyncStreamReader<SessionMessage> messages)
    {
        while (await messages.MoveNext(CancellationToken.None))
        {
            _sessionId = messages.Current.SessionId;
        }
    }

    private async Task HeartbeatAsync(GrpcChannel channel, CancellationToken cancellationToken)
    {
        var dispatcher = new Dispatcher.DispatcherClient(channel);
        var carriesReport = false;
        while (true)
        {
            var report = UsageOfTasks();
            var request = new HeartbeatRequest { SessionId = _sessionId, UsageReport = carriesReport ? report : null };
            using var call = dispatcher.HeartbeatAsync(request, cancellationToken: cancellationToken);
            var response = await call.ResponseAsync.WaitAsync(HeartbeatTimeout, CancellationToken.None);
            carriesReport = response.AcceptsUsageReport && !fleet.IsReleased;
            if (!fleet.IsReleased && response.MaxBackoff is { } maxBackoff)
            {
                _maxBackoff = maxBackoff.ToTimeSpan();
            }

            var period = response.Period.ToTimeSpan();
            if (report is not null && !carriesReport)
            {
                await Task.Delay(period / 2, cancellationToken);
                _ = new Usages.UsagesClient(channel).ReportUsageAsync(report, cancellationToken: cancellationToken);
                period /= 2;
            }

            await Task.Delay(period, cancellationToken);
        }
    }

    private UsageReport? UsageOfTasks()
    {
        var report = new UsageReport { Host = new NodeUsage { NanoCpus = _random.Next(), MemoryBytes = 1 << 30 } };
        foreach (var (id, state) in _tasks)
        {
            if (state == TaskState.Running)
            {
                var usage = new ResourceUsage { NanoCpus = _random.Next(), MemoryBytes = 1 << 20 };
                report.Tasks.Add(new TaskUsage { TaskId = id, Usage = usage });
            }
        }

        return report.Tasks.Count > 0 ? report : null;
    }

    private async Task FollowAssignmentsAsync(
        Dispatcher.DispatcherClient dispatcher, CancellationToken cancellationToken)
    {
        var request = new AssignmentsRequest { SessionId = _sessionId };
        if (!fleet.IsReleased)
        {
            request.AcceptsPackedChanges = true;
            request.NetworkPositions.AddRange(_positions);
        }

        using var call = dispatcher.Assignments(request, cancellationToken: cancellationToken);
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
        {
            var statuses = Apply(call.ResponseStream.Current);
            _isConnected = true;
            _ready.TrySetResult();
            if (statuses.Updates.Count > 0)
            {
                await dispatcher.UpdateTaskStatusAsync(statuses, cancellationToken: cancellationToken);
            }
        }
    }

    // Every task that it is sent reaches its desired state at once, and is reported.
    private UpdateTaskStatusRequest Apply(AssignmentsMessage message)
    {
        fleet.Counts.AddBytes(message.CalculateSize());
        _positions = message.NetworkPositions;
        var statuses = new UpdateTaskStatusRequest { SessionId = _sessionId };
        foreach (var change in message.Changes)
        {
            if (change.Assignment.Task is not { } task)
            {
                continue;
            }

            var tasks = new Dictionary<string, TaskState>(_tasks);
            tasks.Remove(task.Id);
            if (change.Action == AssignmentChange.Types.AssignmentAction.Update)
            {
                tasks[task.Id] = task.DesiredState > TaskState.Running ? TaskState.Shutdown : task.DesiredState;
                var container = new ContainerStatus { ContainerId = task.Id };
                var status = new SwarmTaskStatus { State = tasks[task.Id], Container = container };
                statuses.Updates.Add(new TaskStatusUpdate { TaskId = task.Id, Status = status });
            }

            _tasks = tasks;
        }

        // The stream keeps its last message, and one process has thousands of streams.
        message.PackedChanges = ByteString.Empty;
        message.Changes.Clear();
        return statuses;
    }
}

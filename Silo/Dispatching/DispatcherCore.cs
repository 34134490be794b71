using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Takeover;
using SwarmOrleans.Silo.Dispatching.Clones;
using SwarmOrleans.Silo.Dispatching.NetworkFeeds;
using SwarmOrleans.Silo.Tracing;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Serves agents from the local replica: sessions, heartbeats, assignments and task status. Independent of gRPC and of which manager is the leader.</summary>
public sealed class DispatcherCore(ISwarmStore store, IIdSource ids, DispatcherOptions options)
{
    private static readonly TimeSpan DefaultPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PeriodSpread = TimeSpan.FromMilliseconds(500);
    private const int Attempts = 10;

    private readonly SessionTable _sessions = new(options);
    private readonly NodeReportWriter _reports = new(store, options.TimeProvider);
    private readonly SessionMessages _messages = new();
    private readonly NetworkFeedHub _networks = new(store, options.TimeProvider);
    private readonly RouteSubscriptions _routes = new();
    private readonly AgentDiagnostics _diagnostics = new(ids, options.TimeProvider);
    private readonly long _startedAt = options.TimeProvider.GetTimestamp();
    private CloneDetector? _clones;

    private CloneDetector Clones =>
        LazyInitializer.EnsureInitialized(ref _clones, () => new CloneDetector(store, _sessions, options));

    private TimeSpan Period => store.Current.Cluster?.Spec?.Dispatcher?.HeartbeatPeriod?.ToTimeSpan() is { } period && period > TimeSpan.Zero
        ? period
        : DefaultPeriod;

    /// <summary>Reports that follow heartbeats of another period would make the charts of requests uneven.</summary>
    internal bool AcceptsUsageReports => Period == UsageSampling.Period;

    /// <summary>The longest backoff for agents; null for their default.</summary>
    internal Duration? MaxBackoff
    {
        get
        {
            var maxBackoff = Reconnects.MaxBackoffOf(store.Current.Count<Node>());
            return maxBackoff == Reconnects.DefaultMaxBackoff ? null : Duration.FromTimeSpan(maxBackoff);
        }
    }

    /// <summary>Routes changes to sessions and watches heartbeats and leadership until cancelled; then ends all sessions.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        new SessionMonitor(store, _sessions, _messages, _networks, _routes, options).RunAsync,
        Clones.Duplicates.RunAsync);

    /// <summary>Finds out whether the agent of a session that this manager serves is alive (DSP-9).</summary>
    public Task<AgentLiveness> ProbeAgentAsync(ProbeAgentRequest request, CancellationToken cancellationToken) =>
        Clones.ProbeAsync(request, cancellationToken);

    /// <summary>Opens or resumes a session and yields its messages: at once, and whenever something in them has changed (DSP-2).</summary>
    /// <param name="nodeId">The caller.</param>
    /// <param name="address">Where it called from; empty if unknown.</param>
    /// <param name="request">Its description and last session.</param>
    /// <param name="cancellationToken">The caller has gone.</param>
    /// <exception cref="DispatcherException">Refused, or the session has ended.</exception>
    public async IAsyncEnumerable<SessionMessage> SessionAsync(
        string nodeId, string address, SessionRequest request, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var session = await RegisterAsync(nodeId, address, request, cancellationToken);
        var reader = session.ReadMessages();
        using var connection = session.Probe.Connect();
        session.TakesExaminations = request.TakesExaminations;
        var told = (Version: 0ul, Common: (SessionMessages.Common?)null, Order: (ExaminationOrder?)null);
        while (true)
        {
            var view = store.Current;
            if (view.Find<Node>(nodeId) is not { } node)
            {
                throw new DispatcherException(DispatcherError.NotFound, "node not registered");
            }

            var news = (node.Meta.Version.Index, _messages.CommonTo(view), _diagnostics.OrderFor(nodeId) ?? told.Order);

            // The wait may last for months, and a view keeps all that is removed meanwhile in memory.
            view = null;
            var offers = session.TakeOffers().ToList();
            var wantsHeartbeat = session.Probe.TakeRequest();
            if (news != told || offers.Count > 0 || wantsHeartbeat)
            {
                var order = news.Item3 == told.Order ? null : news.Item3;
                told = news;
                var message = SessionMessages.Create(session.SessionId, node, news.Item2, order);
                message.StreamOffers.AddRange(offers);
                message.WantsHeartbeat = wantsHeartbeat;
                yield return message;
            }

            await WaitAsync(session, reader, cancellationToken);
        }
    }

    /// <summary>The node lives (DSP-3).</summary>
    /// <returns>When to call again.</returns>
    /// <exception cref="DispatcherException">The session is not the node's.</exception>
    public TimeSpan Heartbeat(string nodeId, string sessionId) => Heartbeat(nodeId, sessionId, addsJitter: true);

    // An agent takes its usage samples just before its heartbeats, so jitter would make the samples uneven.
    internal TimeSpan Heartbeat(string nodeId, string sessionId, bool addsJitter)
    {
        var session = _sessions.Find(nodeId, sessionId);
        var spread = addsJitter ? (options.Random.NextDouble() * 2 - 1) * PeriodSpread : TimeSpan.Zero;
        var period = Period + spread > TimeSpan.Zero ? Period + spread : Period;
        var now = options.TimeProvider.GetElapsedTime(_startedAt);
        period = HeartbeatSlots.Align(period, now, _sessions.Count, options.Random);
        _sessions.Extend(session, period);
        session.Probe.NoteHeartbeat();
        return period;
    }

    /// <summary>Stores the node's conditions in the background, if they have changed.</summary>
    public void NoteConditions(string nodeId, string sessionId, NodeConditionReport report)
    {
        _reports.Note(nodeId, sessionId, report);
    }

    /// <summary>Stores the node's listeners in the background, if they have changed.</summary>
    public void NoteListeners(string nodeId, string sessionId, HostListenerReport report)
    {
        _reports.Note(nodeId, sessionId, report);
    }

    /// <summary>The tasks that the node should run: all of them first, then changes (DSP-6).</summary>
    /// <exception cref="DispatcherException">The session is not the node's, or has ended.</exception>
    public IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        string nodeId, string sessionId, CancellationToken cancellationToken) =>
        AssignmentsAsync(nodeId, new AssignmentsRequest { SessionId = sessionId }, cancellationToken);

    /// <summary>The same, without the network items that the agent has from an earlier stream (DSP-10).</summary>
    /// <exception cref="DispatcherException">The session is not the node's, or has ended.</exception>
    public async IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
        string nodeId,
        AssignmentsRequest request,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var session = _sessions.Find(nodeId, request.SessionId);
        var reader = session.ReadTasks();
        while (true)
        {
            await WaitForTurnAsync(cancellationToken);
            using var networks = new AssignedNetworks(store.Current.Find<Node>(nodeId), _networks, reader, request);
            using var routes = new AssignedRoutes(nodeId, _routes, reader);
            var assignments = new AssignmentSet(nodeId, networks, routes);
            var message = assignments.Complete(store.Current);
            while (!networks.HasFallenBehind)
            {
                if (message is not null)
                {
                    using var spans = TaskSpans.Assign(store, nodeId, message, options.TimeProvider.GetUtcNow());
                    yield return message;
                }

                await WaitAsync(session, reader, cancellationToken);
                await WaitForTurnAsync(cancellationToken);
                var (tasks, items, volumes, isResync) = reader.TakeDirty();
                message = isResync
                    ? assignments.Change(store.Current, null)
                    : assignments.Change(store.Current, tasks, items, volumes);
            }
        }
    }

    /// <summary>Lets the nodes of this manager examine themselves, and waits until they have answered or their time is over.</summary>
    /// <param name="seed">They choose by it whom they try to reach.</param>
    /// <param name="cancellationToken">Waits no longer.</param>
    public Task<IReadOnlyList<NodeExamination>> DiagnoseNodesAsync(ulong seed, CancellationToken cancellationToken) =>
        _diagnostics.CollectAsync(_sessions.All(), seed, isRoutine: false, cancellationToken);

    /// <summary>The routine checks of those of these nodes that are connected to this manager.</summary>
    public Task<IReadOnlyList<NodeExamination>> CheckNodesAsync(
        IEnumerable<string> nodeIds, ulong seed, CancellationToken cancellationToken)
    {
        var sessions = nodeIds.Select(_sessions.Of).OfType<AgentSession>().ToList();
        return _diagnostics.CollectAsync(sessions, seed, isRoutine: true, cancellationToken);
    }

    /// <summary>A node has examined itself. What nobody waits for any more is forgotten.</summary>
    public void ReportDiagnostics(string nodeId, string orderId, NodeExamination examination) => _diagnostics.Report(nodeId, orderId, examination);

    /// <summary>Asks the node's agent to attach to a stream; false if it has no session here or does not read it.</summary>
    public bool TryOfferStream(string nodeId, StreamOffer offer) => _sessions.Of(nodeId)?.TryOffer(offer) == true;

    /// <summary>Cancelled when the node's present session is over.</summary>
    /// <exception cref="DispatcherException">It has none.</exception>
    public CancellationToken EndOfSession(string nodeId) =>
        _sessions.Of(nodeId)?.Ended ?? throw new DispatcherException(DispatcherError.NotFound, "node not registered");

    /// <summary>Stores states that tasks of the node have reached (DSP-5).</summary>
    /// <exception cref="DispatcherException">The session is not the node's, a task is another node's, or nothing could be stored now.</exception>
    public async Task UpdateTaskStatusAsync(
        string nodeId, string sessionId, IEnumerable<UpdateTaskStatusRequest.Types.TaskStatusUpdate> updates, CancellationToken cancellationToken)
    {
        _sessions.Find(nodeId, sessionId);
        var view = store.Current;
        var reports = new List<TaskStatusReport>();
        foreach (var update in updates)
        {
            if (update.Status is null || view.Find<SwarmTask>(update.TaskId) is not { } task)
            {
                continue;
            }

            if (task.NodeId != nodeId)
            {
                throw new DispatcherException(DispatcherError.PermissionDenied, "cannot update a task not assigned this node");
            }

            reports.Add(new TaskStatusReport(update.TaskId, update.Status));
        }

        if (reports.Count == 0)
        {
            return;
        }

        var result = await store.ReportStatusAsync(nodeId, sessionId, reports, cancellationToken);
        switch (result.Outcome)
        {
            case CommitOutcome.Committed:
                ManagerInstruments.Reported(view, options.TimeProvider, reports);
                break;
            case CommitOutcome.Conflict:
                throw new DispatcherException(DispatcherError.InvalidArgument, "session invalid");
            case CommitOutcome.Unknown or CommitOutcome.Unavailable:
                throw new DispatcherException(DispatcherError.Unavailable, "cannot store the task statuses; retry");
        }
    }

    /// <summary>Stores that the node's machine shuts down, or which tasks it has confirmed (ASM-3).</summary>
    /// <exception cref="DispatcherException">The session is not the node's, or nothing could be stored now.</exception>
    public async Task ConfirmTasksAsync(
        string nodeId, UpdateTaskStatusRequest request, CancellationToken cancellationToken)
    {
        if (!request.IsShuttingDown && request.ConfirmedTaskIds.Count == 0)
        {
            return;
        }

        for (var attempt = 1; ; attempt++)
        {
            var view = store.Current;
            var session = view.Find<NodeSession>(nodeId);
            if (session?.SessionId != request.SessionId || view.Find<Node>(nodeId) is not { Status: not null } node)
            {
                throw new DispatcherException(DispatcherError.InvalidArgument, "session invalid");
            }

            var changed = node.Clone();
            changed.Status.Unconfirmed = TaskConfirmations.AfterReport(
                changed.Status.Unconfirmed, request, options.TimeProvider.GetUtcNow());
            if (changed.Equals(node))
            {
                return;
            }

            var write = new StoreTransaction().RequireUnchanged(session).Update(changed);
            var result = await store.CommitAsync(write, cancellationToken);
            if (!result.IsCommitted && (result.Outcome != CommitOutcome.Conflict || attempt >= Attempts))
            {
                throw new DispatcherException(DispatcherError.Unavailable, "cannot store the node's status; retry");
            }
        }
    }

    /// <summary>Stores that the node has unmounted cluster volumes (DSP-7).</summary>
    /// <exception cref="DispatcherException">The session is not the node's, or nothing could be stored now.</exception>
    public Task UpdateVolumeStatusAsync(string nodeId, UpdateVolumeStatusRequest request, CancellationToken cancellationToken)
    {
        _sessions.Find(nodeId, request.SessionId);
        return UnmountReports.StoreAsync(store, nodeId, request.Updates, cancellationToken);
    }

    /// <summary>Every task of the node, for agents that do not know assignments.</summary>
    /// <exception cref="DispatcherException">The session is not the node's, or has ended.</exception>
    public async IAsyncEnumerable<TasksMessage> TasksAsync(
        string nodeId, string sessionId, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var session = _sessions.Find(nodeId, sessionId);
        var reader = session.ReadTasks();
        while (true)
        {
            reader.TakeDirty();
            var message = new TasksMessage();
            message.Tasks.AddRange(store.Current.Tasks.OfNode(nodeId).Where(t => t.Status.State >= TaskState.Assigned).Select(AgentTasks.Of));
            yield return message;
            await WaitAsync(session, reader, cancellationToken);
        }
    }

    private async Task<AgentSession> RegisterAsync(string nodeId, string address, SessionRequest request, CancellationToken cancellationToken)
    {
        await LeaderKnownAsync(cancellationToken);
        var sessionId = _sessions.TryFind(nodeId, request.SessionId)?.SessionId;
        if (sessionId is null)
        {
            _sessions.Admit(nodeId);
            sessionId = ids.NewId();
        }

        for (var attempt = 1; ; attempt++)
        {
            var held = await Clones.AdmitAsync(nodeId, address, request, cancellationToken);
            if (!store.Current.All<Cluster>().Any() || store.Current.Find<Node>(nodeId) is not { } node)
            {
                throw new DispatcherException(DispatcherError.NotFound, $"node {nodeId} not found");
            }

            if (TrafficRules.SessionRefusal(store.Current, node, request.Description) is { } refusal)
            {
                throw new DispatcherException(DispatcherError.Unavailable, refusal);
            }

            var registration = Registration(node, held, sessionId, Place(nodeId, address), request);
            var result = await store.CommitAsync(registration, cancellationToken);
            if (result.IsCommitted)
            {
                Clones.EndContest(nodeId);
                return _sessions.Open(nodeId, sessionId, Period);
            }

            if (result.Outcome != CommitOutcome.Conflict || attempt == Attempts)
            {
                throw new DispatcherException(DispatcherError.Unavailable, "cannot store the session; retry");
            }
        }
    }

    // The agent of a manager calls through its socket: it is where the manager is.
    private string Place(string nodeId, string address) => address.Length > 0 || store.Current.Find<Manager>(nodeId) is not { } manager
        ? address
        : manager.Addr[..manager.Addr.LastIndexOf(':')].Trim('[', ']');

    // The agents of a manager that has died come during the election: sent away, they would come back after ever longer pauses.
    private async Task LeaderKnownAsync(CancellationToken cancellationToken)
    {
        var begin = options.TimeProvider.GetTimestamp();
        for (var known = store.Leadership; SessionMonitor.IsLost(known); known = store.Leadership)
        {
            var left = options.ElectionWaitTimeout - options.TimeProvider.GetElapsedTime(begin);
            if (left <= TimeSpan.Zero)
            {
                throw new DispatcherException(DispatcherError.Unavailable, "this manager has no leader; try another manager");
            }

            await options.TimeProvider.WaitAtMostAsync(
                left, stop => store.WaitForLeadershipChangeAsync(known, stop), cancellationToken);
        }
    }

    private StoreTransaction Registration(
        Node node, NodeSession? stored, string sessionId, string address, SessionRequest request)
    {
        var ready = node.Clone();
        ready.Description = request.Description ?? ready.Description;
        var conditions = ConditionChanges.AtRegistration(
            ready, request.EngineCondition, options.TimeProvider.GetUtcNow());
        ready.Status = new NodeStatus
        {
            Conditions = { conditions },
            Listeners = { ListenerChanges.Clean(request.Listeners) },
            State = NodeStatus.Types.State.Ready,
            Addr = address.Length > 0 ? address : node.Status?.Addr ?? "",
            DuplicateIdentity = request.WasRefused ? null : ready.Status?.DuplicateIdentity,
            MachineStart = request.MachineStart,
            Unconfirmed = TaskConfirmations.AtRegistration(
                store.Current, node, request, options.TimeProvider.GetUtcNow()),
        };
        var transaction = new StoreTransaction();
        if (!ready.Equals(node))
        {
            transaction.Update(ready);
        }
        else
        {
            transaction.RequireUnchanged(node);
        }

        if (FormerManagers.Link(store.Current, ready) is { } engine)
        {
            transaction.Update(engine);
        }

        var row = stored?.Clone() ?? new NodeSession { Id = node.Id };
        (row.SessionId, row.ManagerId, row.ManagerBootId) = (sessionId, store.ManagerId, store.BootId);
        row.AgentId = request.AgentId;
        row.SilentSessionId = "";
        return stored is null ? transaction.Create(row) : transaction.Update(row);
    }

    private Task WaitForTurnAsync(CancellationToken cancellationToken) =>
        options.WaitForTurn?.Invoke(cancellationToken) ?? Task.CompletedTask;

    private static async Task WaitAsync(AgentSession session, SessionReader reader, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(session.Ended, cancellationToken);
        try
        {
            await reader.Changed.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (session.EndReason is not null)
        {
            throw new DispatcherException(session.EndReason.Error, session.EndReason.Message);
        }

        if (reader.IsReplaced)
        {
            throw new DispatcherException(DispatcherError.Aborted, "superseded by a newer stream of the same session");
        }
    }
}

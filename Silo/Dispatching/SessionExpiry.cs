using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Marks the nodes DOWN whose heartbeats have stopped, unless the managers are to blame.</summary>
internal sealed class SessionExpiry(ISwarmStore store, SessionTable sessions, DispatcherOptions options)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Anyone who reaches the port can cause refusals, so they only delay failure detection.
    private static readonly TimeSpan MaxOverloadDelay = TimeSpan.FromMinutes(5);

    private readonly TimeProvider _time = options.TimeProvider;
    private readonly ReschedulingHold _hold = new(options.TimeProvider, options.Logger);
    private long _unavailableAt = long.MinValue;
    private long _electedAt = long.MinValue;

    /// <summary>This manager has turned agents away until now. They get a grace period to reconnect.</summary>
    public void NoteUnavailable() => Interlocked.Exchange(ref _unavailableAt, _time.GetTimestamp());

    /// <summary>The leadership has changed. No agent could register while the old leader was gone.</summary>
    public void NoteElection() => Interlocked.Exchange(ref _electedAt, _time.GetTimestamp());

    public async Task ExpireAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var begin = _time.GetTimestamp();
            var wait = sessions.TakeExpired(out var expired);
            foreach (var session in expired)
            {
                session.End(new DispatcherException(DispatcherError.NotFound, "node not registered"));
                _ = SetDownAsync(session, cancellationToken);
            }

            if (wait is null)
            {
                await sessions.Opened.WaitAsync(cancellationToken);
                continue;
            }

            await _time.DelayAsync(wait.Value < Interval ? wait.Value : Interval, cancellationToken);
            if (_time.GetElapsedTime(begin) is var pause && pause > 2 * Interval)
            {
                sessions.ExcusePause(begin);
            }
        }
    }

    /// <summary>Stores which sessions have missed a heartbeat, so that every manager can tell when most nodes are silent.</summary>
    public async Task ReportSilenceAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _time.DelayAsync(Interval, cancellationToken);
            var (view, now) = (store.Current, _time.GetTimestamp());
            if (IsRecovering(view) && sessions.All().Count(s => _time.GetElapsedTime(s.OpenedAt, now) <= Interval) >= NodeStates.StormRate)
            {
                NoteUnavailable();
            }

            var writes =
                from session in view.Count<NodeSession>() >= ReschedulingHold.MinNodes ? sessions.All() : []
                let isSilent = _time.GetElapsedTime(session.HeardAt, now) > 1.5 * session.Period
                where session.HasEverBeenSilent(isSilent)
                let row = view.Find<NodeSession>(session.NodeId)
                where row?.SessionId == session.SessionId && isSilent != (row.SilentSessionId == row.SessionId)
                select new StoreTransaction().WaitForOthers().Update(new NodeSession(row) { SilentSessionId = isSilent ? row.SessionId : "" });
            await store.CommitAllAsync([.. writes], cancellationToken);
        }
    }

    // Until it is stored, or the node has another session: nobody else watches over this one.
    private async Task SetDownAsync(AgentSession session, CancellationToken cancellationToken)
    {
        var since = _time.GetTimestamp();
        var expiredAt = since;
        while (store.Current is var view && view.Find<NodeSession>(session.NodeId) is { } row && row.SessionId == session.SessionId && NodeStates.IsAwaited(view, row.Id))
        {
            var isExcused = SessionMonitor.IsLost(store.Leadership)
                || IsRecovering(view)
                || MayBeRefused(view, expiredAt)
                || IsDelayedByElection(session, expiredAt);
            if (isExcused)
            {
                since = _time.GetTimestamp();
            }
            else if (_hold.Expire(view, row, _time.GetElapsedTime(since), "heartbeat failure",
                id => IsUnserved(view, id), OutageOf(view, session))
                is { } transaction
                && (await store.CommitAsync(transaction, cancellationToken)).Outcome is CommitOutcome.Committed or CommitOutcome.Conflict)
            {
                continue;
            }

            await _time.DelayAsync(Interval, cancellationToken);
        }
    }

    // This manager has survived the outage, so it knows whether it has heard the node since.
    private Timestamp? OutageOf(StoreView view, AgentSession session) =>
        session.HeardAt <= Interlocked.Read(ref _unavailableAt) ? Outages.EndedSince(view, 0, _time.GetUtcNow()) : null;

    private bool IsRecovering(StoreView view) =>
        Interlocked.Read(ref _unavailableAt) is not long.MinValue and var at && _time.GetElapsedTime(at) < (options.ReconnectGrace ?? NodeStates.ReconnectGrace(view));

    // An agent that loses its session in a reconnect storm has to get past admission control again.
    private bool MayBeRefused(StoreView view, long expiredAt) =>
        _time.GetElapsedTime(expiredAt) < MaxOverloadDelay
        && options.HasRefusedConnectionsWithin(options.ReconnectGrace ?? NodeStates.ReconnectGrace(view));

    // The timeout starts again with a new leader, but a series of elections at most doubles it.
    private bool IsDelayedByElection(AgentSession session, long expiredAt)
    {
        var electedAt = Interlocked.Read(ref _electedAt);
        var timeout = options.ReconnectGrace ?? (session.Period * options.GraceMultiplier);
        return electedAt > session.HeardAt && _time.GetElapsedTime(Math.Min(electedAt, expiredAt)) < timeout;
    }

    private bool IsUnserved(StoreView view, string nodeId) => view.Find<NodeSession>(nodeId)?.ManagerId == store.ManagerId && sessions.Of(nodeId) is null;
}

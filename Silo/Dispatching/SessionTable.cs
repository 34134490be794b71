using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Tracing;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The sessions that this manager serves, one a node, and until when each has to be heard of. Safe for any number of callers.</summary>
internal sealed class SessionTable(DispatcherOptions options)
{
    private readonly Dictionary<string, AgentSession> _sessions = [];
    private readonly PriorityQueue<AgentSession, long> _deadlines = new();
    private readonly Lock _lock = new();

    /// <summary>Set when a session has been opened.</summary>
    public AsyncSignal Opened { get; } = new();

    /// <summary>How many sessions it has, with those that have just ended.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>The node's session with that id, or a new one, which ends what the node had before.</summary>
    public AgentSession Open(string nodeId, string sessionId, TimeSpan period)
    {
        AgentSession session;
        lock (_lock)
        {
            if (_sessions.TryGetValue(nodeId, out var known))
            {
                if (known.SessionId == sessionId && !known.Ended.IsCancellationRequested)
                {
                    return known;
                }

                known.End(new DispatcherException(DispatcherError.InvalidArgument, "session invalid"));
            }

            session = new AgentSession(nodeId, sessionId) { OpenedAt = options.TimeProvider.GetTimestamp(), Repeats = RepeatsAfter(known) };
            _sessions[nodeId] = session;
            Arm(session, period);
            Enqueue(session);
        }

        ManagerInstruments.SessionJoins.Add(1);
        Opened.Set();
        return session;
    }

    /// <summary>Lets a node register anew, unless it does so again and again (DSP-2): each time is a write on every manager.</summary>
    /// <exception cref="DispatcherException">It has to wait.</exception>
    public void Admit(string nodeId)
    {
        lock (_lock)
        {
            if (RepeatsAfter(_sessions.GetValueOrDefault(nodeId)) > options.MaxRegistrations)
            {
                throw new DispatcherException(DispatcherError.Unavailable, $"node {nodeId} exceeded rate limit count of registrations");
            }
        }
    }

    /// <summary>The session lives and is to be heard of again within <paramref name="period"/>, times the grace.</summary>
    public void Extend(AgentSession session, TimeSpan period)
    {
        lock (_lock)
        {
            // A stall is half forgotten after 70 heartbeats.
            var late = options.TimeProvider.GetElapsedTime(session.HeardAt) - session.Period;
            session.Slack = TimeSpan.FromSeconds(Math.Min(Math.Max(2 * late.TotalSeconds, 0.99 * session.Slack.TotalSeconds), options.MaxSlackPeriods * period.TotalSeconds));
            Arm(session, period);
            if (session.Deadline < session.QueuedFor)
            {
                // The period has become shorter: the deadline under which it waits would notice its end too late.
                Enqueue(session);
            }
        }
    }

    /// <summary>This process could not receive heartbeats from <paramref name="since"/> until now, so that time does not count.</summary>
    public void ExcusePause(long since)
    {
        var pause = options.TimeProvider.GetTimestamp() - since;
        lock (_lock)
        {
            foreach (var session in _deadlines.UnorderedItems.Select(item => item.Element).Distinct().Where(s => s.HeardAt < since + pause))
            {
                var excused = Math.Min(pause, since + pause - session.HeardAt);
                (session.HeardAt, session.Deadline) = (session.HeardAt + excused, session.Deadline + excused);
            }
        }
    }

    /// <summary>The node's session; null if it has none, or not that one, or it has ended.</summary>
    public AgentSession? TryFind(string nodeId, string sessionId)
    {
        lock (_lock)
        {
            return _sessions.TryGetValue(nodeId, out var session) && session.SessionId == sessionId && !session.Ended.IsCancellationRequested
                ? session
                : null;
        }
    }

    /// <summary>The node's session.</summary>
    /// <exception cref="DispatcherException">It has none, or not that one, or it has ended.</exception>
    public AgentSession Find(string nodeId, string sessionId)
    {
        lock (_lock)
        {
            if (!_sessions.TryGetValue(nodeId, out var session))
            {
                throw new DispatcherException(DispatcherError.NotFound, "node not registered");
            }

            if (session.SessionId != sessionId)
            {
                throw new DispatcherException(DispatcherError.InvalidArgument, "session invalid");
            }

            // One that is over is not kept alive by heartbeats: its agent has to register again.
            return session.EndReason is { } reason ? throw new DispatcherException(reason.Error, reason.Message) : session;
        }
    }

    /// <summary>The node's session, whatever its id; null if it has none.</summary>
    public AgentSession? Of(string nodeId)
    {
        lock (_lock)
        {
            return _sessions.GetValueOrDefault(nodeId);
        }
    }

    /// <summary>Every session, also those that have just ended.</summary>
    public List<AgentSession> All()
    {
        lock (_lock)
        {
            return [.. _sessions.Values];
        }
    }

    /// <summary>
    /// Takes out the sessions whose time is over. One that a manager has ended is among them: its agent has had as long to turn to another manager.
    /// </summary>
    /// <returns>How long until the next may be; null when none is left. The queue holds each once under a deadline that counts, which a heartbeat may have moved since.</returns>
    public TimeSpan? TakeExpired(out List<AgentSession> expired)
    {
        expired = [];
        var now = options.TimeProvider.GetTimestamp();
        lock (_lock)
        {
            while (_deadlines.TryPeek(out var session, out var deadline))
            {
                if (deadline != session.QueuedFor)
                {
                    _deadlines.Dequeue();
                }
                else if (session.Deadline > deadline)
                {
                    // Waiting for a deadline that a heartbeat has moved would wake the manager once for each session.
                    _deadlines.Dequeue();
                    Enqueue(session);
                }
                else if (deadline > now)
                {
                    if (session.Ended.IsCancellationRequested)
                    {
                        Forget(session);
                    }

                    return TimeSpan.FromSeconds((double)(deadline - now) / options.TimeProvider.TimestampFrequency);
                }
                else
                {
                    _deadlines.Dequeue();
                    Forget(session);
                    expired.Add(session);
                }
            }
        }

        return null;
    }

    // A session that a manager ended by itself is replaced at once by a good agent.
    private int RepeatsAfter(AgentSession? known) => known switch
    {
        null or { EndReason.Error: DispatcherError.Aborted or DispatcherError.NotFound } => 0,
        _ when options.TimeProvider.GetElapsedTime(known.OpenedAt) > options.RegistrationWindow => 1,
        _ => known.Repeats + 1,
    };

    private void Arm(AgentSession session, TimeSpan period)
    {
        (session.HeardAt, session.Period) = (options.TimeProvider.GetTimestamp(), period);
        session.Deadline = session.HeardAt + (long)(((period * options.GraceMultiplier) + session.Slack).TotalSeconds * options.TimeProvider.TimestampFrequency);
    }

    private void Enqueue(AgentSession session)
    {
        session.QueuedFor = session.Deadline;
        _deadlines.Enqueue(session, session.Deadline);
    }

    private void Forget(AgentSession session)
    {
        if (_sessions.TryGetValue(session.NodeId, out var current) && current == session)
        {
            _sessions.Remove(session.NodeId);
        }
    }
}

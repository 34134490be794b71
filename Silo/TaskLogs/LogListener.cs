using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>One node's subscription stream: its unsent messages and its open log requests.</summary>
internal sealed class LogListener(string nodeId)
{
    /// <summary>Readings of one node's logs at once: what all of them hold back must fit into the flow control of the agent's one connection.</summary>
    public const int MaxLogs = 100;

    private const int MaxUntold = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, NodeLog> _logs = [];
    private readonly Queue<SubscriptionMessage> _untold = new();
    private readonly AsyncSignal _changed = new();
    private bool _isEnded;

    /// <summary>The next thing to tell the agent, waiting for it; null when the node no longer listens.</summary>
    public async Task<SubscriptionMessage?> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            lock (_lock)
            {
                if (_isEnded)
                {
                    return null;
                }

                if (_untold.TryDequeue(out var message))
                {
                    return message;
                }
            }

            await _changed.WaitAsync(cancellationToken);
        }
    }

    public NodeLog Open(NodeLogsRequest request)
    {
        var log = new NodeLog(request.SubscriptionId, request.Options?.Follow == true);
        lock (_lock)
        {
            if (_isEnded)
            {
                throw Disconnected();
            }

            if (_logs.Count >= MaxLogs)
            {
                throw new DispatcherException(DispatcherError.Unavailable, $"node {nodeId} already has the maximum of {MaxLogs} log readers");
            }

            if (request.Replaces.Length > 0)
            {
                _untold.Enqueue(new SubscriptionMessage { Id = request.Replaces, Close = true });
            }

            // Agents look into both without asking whether they are there.
            _untold.Enqueue(new SubscriptionMessage
            {
                Id = log.Id,
                Selector = request.Selector?.Clone() ?? new LogSelector(),
                Options = request.Options?.Clone() ?? new LogSubscriptionOptions(),
                Saved = request.Saved,
            });
            _logs.Add(log.Id, log);
        }

        _changed.Set();
        return log;
    }

    public NodeLog? Find(string subscriptionId)
    {
        lock (_lock)
        {
            return _logs.GetValueOrDefault(subscriptionId);
        }
    }

    /// <summary>The agent has sent all, or its stream broke.</summary>
    public void Finish(NodeLog log, bool isWhole)
    {
        lock (_lock)
        {
            _logs.Remove(log.Id);
        }

        log.End(isWhole ? null : Disconnected());
    }

    /// <summary>Nobody reads it any more: the agent is told, unless it has finished by itself.</summary>
    public void Close(NodeLog log)
    {
        log.End(null);
        bool isStuck;
        lock (_lock)
        {
            if (!_logs.Remove(log.Id))
            {
                return;
            }

            _untold.Enqueue(new SubscriptionMessage { Id = log.Id, Close = true });
            isStuck = _untold.Count > MaxUntold;
        }

        _changed.Set();
        if (isStuck)
        {
            // An agent that does not hear what it is told must connect again.
            End();
        }
    }

    public void End()
    {
        List<NodeLog> logs;
        lock (_lock)
        {
            _isEnded = true;
            logs = [.. _logs.Values];
            _logs.Clear();
            _untold.Clear();
        }

        logs.ForEach(l => l.End(Disconnected()));
        _changed.Set();
    }

    private DispatcherException Disconnected() => new(DispatcherError.Aborted, $"node {nodeId} disconnected unexpectedly");
}

/// <summary>The log messages of one node for one subscription.</summary>
internal sealed class NodeLog(string id, bool isFollowed)
{
    private const int Capacity = 128 << 10;

    public string Id => id;

    /// <summary>Followed logs have no end: a stream of theirs that ends may be one of several.</summary>
    public bool IsFollowed => isFollowed;

    public LogQueue Queue { get; } = new(Capacity);

    /// <summary>True when nobody waits for more of it.</summary>
    public bool IsOver { get; private set; }

    public void End(Exception? error)
    {
        IsOver = true;
        Queue.Complete(error);
    }
}

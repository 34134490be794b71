using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Store;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>Reads one node's part of a subscription from its manager, and resumes when the node moves to another.</summary>
internal sealed class NodeLogReader(string nodeId, SubscribeLogsRequest subscription, ISwarmStore store, INodeLogs logs, IIdSource ids, TimeProvider time)
{
    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    // Agents that lose their manager are with another one within a second or two.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    private readonly LogPosition _position = new(time);
    private readonly LogSubscriptionOptions _options = new(subscription.Options ?? new()) { AcceptsWarnings = true };
    private long _lastHeard = time.GetTimestamp();
    private TimeSpan _pause = Retries.First;
    private bool _wasConnected;
    private string _id = "";
    private bool _hasWarned;
    private string? _unavailable;

    private bool AcceptsWarnings => subscription.Saved is not null || subscription.Options?.AcceptsWarnings == true;

    // Docker's clients expect the ID.
    private string Name => subscription.Saved is null ? nodeId : Hostname;

    private string Hostname => store.Current.Find<Node>(nodeId)?.DisplayName() ?? nodeId;

    /// <summary>Reads into the queue until all is there, or for ever when the logs are followed.</summary>
    /// <returns>Why something is missing; null when nothing is.</returns>
    public async Task<string?> ReadAsync(LogQueue queue, CancellationToken cancellationToken)
    {
        while (true)
        {
            var manager = FindManager();
            if (manager is not null && await TryReadAsync(manager, queue, cancellationToken))
            {
                return _unavailable;
            }

            // The history of a service can have its tasks for months, and no attempt would ever succeed.
            if (manager is null && AcceptsWarnings && WasRemoved())
            {
                var warning = $"node {nodeId} was removed, with the logs of its tasks";
                await queue.AddAsync([SavedLogPlan.Warning(warning)], cancellationToken);
                return null;
            }

            if (!_options.Follow && (manager is null || time.GetElapsedTime(_lastHeard) >= WaitTimeout))
            {
                return _wasConnected ? $"node {Name} disconnected unexpectedly" : $"node {Name} is not available";
            }

            if (AcceptsWarnings && !_hasWarned && time.GetElapsedTime(_lastHeard) >= WaitTimeout)
            {
                _hasWarned = true;
                var warning = $"node {Hostname} is not available; its lines follow when it is back";
                await queue.AddAsync([SavedLogPlan.Warning(warning)], cancellationToken);
            }

            await time.DelayAsync(_pause, cancellationToken);
            _pause = Retries.After(_pause);
        }
    }

    private List<LogMessage> ForClient(IReadOnlyList<LogMessage> messages)
    {
        var wanted = new List<LogMessage>(messages.Count);
        foreach (var message in messages)
        {
            if (message.Warning.Length == 0)
            {
                // Docker engines know no end of a range.
                if (_options.Until is not { } until || until.CompareTo(message.Timestamp) >= 0)
                {
                    wanted.Add(message);
                }

                continue;
            }

            message.Warning = $"node {Hostname}: {message.Warning}";
            if (message.IsUnavailable && !_options.Follow && subscription.Saved is null)
            {
                _unavailable = $"node {Name} cannot read its logs, because its engine does not answer";
            }

            if (AcceptsWarnings)
            {
                wanted.Add(message);
            }
        }

        return wanted;
    }

    private bool WasRemoved()
    {
        var view = store.Current;
        var isOfServices = subscription.Selector is { NodeIds.Count: 0, TaskIds.Count: 0 };
        return isOfServices && view.Find<Node>(nodeId) is null && view.Tasks.OfNode(nodeId).All(t => t.HasEnded());
    }

    private string? FindManager()
    {
        var view = store.Current;
        return view.Find<Node>(nodeId)?.Status?.State == NodeStatus.Types.State.Down ? null : view.Find<NodeSession>(nodeId)?.ManagerId;
    }

    private async Task<bool> TryReadAsync(string managerId, LogQueue queue, CancellationToken cancellationToken)
    {
        var request = new NodeLogsRequest
        {
            NodeId = nodeId,
            SubscriptionId = ids.NewId(),
            Replaces = _id,
            Selector = subscription.Selector,
            Options = _position.Resume(_options),
        };
        request.Saved = subscription.Saved;
        if (request.Saved is not null && !_options.Follow)
        {
            // Saved tasks come one after another, so the lines so far say nothing about the others.
            request.Options = _options;
        }

        _id = request.SubscriptionId;
        try
        {
            await foreach (var messages in logs.ReadAsync(managerId, request, cancellationToken))
            {
                (_lastHeard, _pause, _wasConnected) = (time.GetTimestamp(), Retries.First, true);
                await queue.AddAsync(_position.Take(ForClient(messages)), cancellationToken);
                _lastHeard = time.GetTimestamp();
            }

            return true;
        }
        catch (DispatcherException e)
        {
            if (e.Error == DispatcherError.Aborted)
            {
                (_lastHeard, _wasConnected) = (_wasConnected ? _lastHeard : time.GetTimestamp(), true);
            }

            return false;
        }
    }
}

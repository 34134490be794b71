using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>The agent side of task logs on one manager: sends subscriptions to connected nodes and relays their messages, with backpressure.</summary>
public sealed class LogRelay
{
    // Agents that were just told to stop may have this much on its way.
    private const int MaxLateMessages = 1000;

    private readonly Dictionary<string, LogListener> _listeners = [];
    private readonly Lock _lock = new();

    /// <summary>What the node's agent is told about subscriptions, for as long as it listens.</summary>
    /// <param name="nodeId">The caller.</param>
    /// <param name="sessionEnded">Cancelled when the node's session is over.</param>
    /// <param name="cancellationToken">The caller has gone.</param>
    /// <exception cref="DispatcherException">The session is over, or the node listens anew.</exception>
    public async IAsyncEnumerable<SubscriptionMessage> ListenAsync(
        string nodeId, CancellationToken sessionEnded, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var listener = new LogListener(nodeId);
        LogListener? before;
        lock (_lock)
        {
            _listeners.Remove(nodeId, out before);
            _listeners.Add(nodeId, listener);
        }

        before?.End();
        using var registration = sessionEnded.UnsafeRegister(static state => ((LogListener)state!).End(), listener);
        try
        {
            while (await listener.NextAsync(cancellationToken) is { } message)
            {
                yield return message;
            }
        }
        finally
        {
            listener.End();
            lock (_lock)
            {
                if (_listeners.GetValueOrDefault(nodeId) == listener)
                {
                    _listeners.Remove(nodeId);
                }
            }
        }

        throw new DispatcherException(DispatcherError.Aborted, "the node's session was closed, or its log stream was replaced");
    }

    /// <summary>Takes one stream of logs from a node, at the pace of who reads them.</summary>
    /// <exception cref="DispatcherException">It is not what was asked for, or speaks for another node.</exception>
    public async Task PublishAsync(string nodeId, IAsyncEnumerable<PublishLogsMessage> messages, CancellationToken cancellationToken)
    {
        var listener = Find(nodeId) ?? throw new DispatcherException(DispatcherError.NotFound, "unknown subscription ID");
        NodeLog? log = null;
        var isWhole = false;
        var late = 0;
        try
        {
            await foreach (var message in messages.WithCancellation(cancellationToken))
            {
                log = Check(nodeId, message, log ?? listener.Find(message.SubscriptionId));
                if (message.Close)
                {
                    break;
                }

                await log.Queue.AddAsync(message.Messages, cancellationToken);
                late += log.IsOver ? message.Messages.Count + 1 : 0;
                if (late > MaxLateMessages)
                {
                    break;
                }
            }

            isWhole = true;
        }
        finally
        {
            if (log is { IsFollowed: false })
            {
                listener.Finish(log, isWhole);
            }
        }
    }

    /// <summary>Asks a node for logs and reads them until it has sent all, or for ever when they are followed.</summary>
    /// <exception cref="DispatcherException">NotFound: the node does not listen here. Aborted: it no longer does.</exception>
    public async IAsyncEnumerable<IReadOnlyList<LogMessage>> ReadAsync(NodeLogsRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var listener = Find(request.NodeId)
            ?? throw new DispatcherException(DispatcherError.NotFound, $"node {request.NodeId} has no log stream to this manager");
        var log = listener.Open(request);
        try
        {
            while (await log.Queue.TakeAsync(cancellationToken) is { } messages)
            {
                yield return messages;
            }
        }
        finally
        {
            listener.Close(log);
        }
    }

    private static NodeLog Check(string nodeId, PublishLogsMessage message, NodeLog? log)
    {
        if (message.SubscriptionId.Length == 0)
        {
            throw new DispatcherException(DispatcherError.InvalidArgument, "missing subscription ID");
        }

        if (log is null)
        {
            throw new DispatcherException(DispatcherError.NotFound, "unknown subscription ID");
        }

        if (log.Id != message.SubscriptionId)
        {
            throw new DispatcherException(DispatcherError.InvalidArgument, "different subscription IDs in the same session");
        }

        return message.Messages.FirstOrDefault(m => m.Context?.NodeId != nodeId) is { } foreign
            ? throw new DispatcherException(
                DispatcherError.PermissionDenied, $"invalid NodeID: expected={nodeId};received={foreign.Context?.NodeId}")
            : log;
    }

    private LogListener? Find(string nodeId)
    {
        lock (_lock)
        {
            return _listeners.GetValueOrDefault(nodeId);
        }
    }
}

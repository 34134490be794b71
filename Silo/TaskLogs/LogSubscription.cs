using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>One client's subscription: a reader for each node that has selected logs, all into one queue.</summary>
internal sealed class LogSubscription(SubscribeLogsRequest request, LogQueue queue, ISwarmStore store, Func<string, SubscribeLogsRequest, NodeLogReader> readerOf)
{
    private readonly Dictionary<string, Task<string?>> _readers = [];
    private readonly bool _isFollowed = request.Options?.Follow == true;

    /// <summary>Fills the queue and completes it. Never fails: the queue's reader is told.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_isFollowed)
            {
                await FollowAsync(cancellationToken);
            }
            else
            {
                await ReadOnceAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The client has gone.
        }
#pragma warning disable CA1031 // Whatever it is, the client must hear of it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            queue.Complete(e);
        }

        await Task.WhenAll(_readers.Values).ContinueWith(_ => { }, TaskContinuationOptions.ExecuteSynchronously);
    }

    private async Task ReadOnceAsync(CancellationToken cancellationToken)
    {
        var selection = LogSelection.Of(store.Current, request.Selector, isFollowed: false);
        foreach (var node in selection.Nodes.Order(StringComparer.Ordinal))
        {
            Read(node, request, cancellationToken);
        }

        var others = SavedLogPlan.NodesOf(store.Current, request).Except(selection.Nodes);
        await Task.WhenAll(others.Select(node => ReadSavedAsync(node, cancellationToken)));
        var missing = (await Task.WhenAll(_readers.Values)).OfType<string>().Concat(selection.Unplaced.Select(t => $"task {t} has not been scheduled")).ToList();
        queue.Complete(missing.Count == 0 ? null : new IncompleteLogsException(missing));
    }

    // The node may have none of these logs, so its absence is no failure.
    private async Task ReadSavedAsync(string nodeId, CancellationToken cancellationToken)
    {
        if (await readerOf(nodeId, request).ReadAsync(queue, cancellationToken) is { } reason)
        {
            var warning = SavedLogPlan.Warning($"{reason}; any logs that it has saved are missing");
            await queue.AddAsync([warning], cancellationToken);
        }
    }

    private Task FollowAsync(CancellationToken cancellationToken)
    {
        // The last lines so far are asked of the nodes that have some; tasks of one that comes later are read whole.
        var later = request.Clone();
        later.Options.Tail = 0;
        var wanted = request;
        return store.FollowAsync(
            view =>
            {
                var nodes = LogSelection.Of(view, request.Selector, isFollowed: true).Nodes;
                foreach (var node in nodes.Union(SavedLogPlan.NodesOf(view, request)))
                {
                    Read(node, wanted, cancellationToken);
                }

                wanted = later;
            },
            batch =>
            {
                foreach (var change in batch.Changes)
                {
                    if (change.Kind == ObjectKind.Task && change.New is SwarmTask { NodeId.Length: > 0 } task && LogSelection.Selects(request.Selector, task))
                    {
                        Read(task.NodeId, later, cancellationToken);
                    }
                }
            },
            cancellationToken);
    }

    private void Read(string nodeId, SubscribeLogsRequest wanted, CancellationToken cancellationToken)
    {
        if (!_readers.ContainsKey(nodeId))
        {
            _readers.Add(nodeId, readerOf(nodeId, wanted).ReadAsync(queue, cancellationToken));
        }
    }
}

using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>The client side of task logs: aggregates messages from agents on any manager.</summary>
public sealed class LogSubscriptions(ISwarmStore store, INodeLogs logs, IIdSource ids, TimeProvider time)
{
    private const int Capacity = 256 << 10;

    /// <summary>
    /// Reads the logs that the request selects, at the caller's pace: what there is now, or, when they are followed, also what comes, from tasks that come too.
    /// </summary>
    /// <exception cref="UseCaseException">The selector is missing or empty.</exception>
    /// <exception cref="IncompleteLogsException">At the end: some logs could not be had.</exception>
    public async IAsyncEnumerable<IReadOnlyList<LogMessage>> ReadAsync(
        SubscribeLogsRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Selector is null)
        {
            throw UseCaseException.Invalid("log selector must be provided");
        }

        if (request.Selector.ServiceIds.Count + request.Selector.NodeIds.Count + request.Selector.TaskIds.Count == 0)
        {
            throw UseCaseException.Invalid("log selector must not be empty");
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var queue = new LogQueue(Capacity);
        var subscription = new LogSubscription(request, queue, store, (node, wanted) => new NodeLogReader(node, wanted, store, logs, ids, time));
        var reading = subscription.RunAsync(ending.Token);
        try
        {
            while (await queue.TakeAsync(cancellationToken) is { } messages)
            {
                yield return messages;
            }
        }
        finally
        {
            ending.Cancel();
            await reading;
        }
    }
}

/// <summary>Some of the logs that were asked for could not be had; the others have been delivered.</summary>
/// <param name="reasons">One for each node or task whose logs are missing.</param>
public sealed class IncompleteLogsException(IEnumerable<string> reasons) : Exception(
    $"warning: incomplete log stream. some logs could not be retrieved for the following reasons: {string.Join(", ", reasons)}");

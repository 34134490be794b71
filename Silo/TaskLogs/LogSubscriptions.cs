using System.Runtime.CompilerServices;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.History;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>The client side of task logs: aggregates messages from agents on any manager.</summary>
public sealed class LogSubscriptions(ISwarmStore store, INodeLogs logs, IIdSource ids, TimeProvider time)
{
    private const int Capacity = 256 << 10;

    // The last lines of a followed range are on their way when it ends.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    /// <summary>Knows the nodes that were removed; null to name none.</summary>
    internal Timeline? Timeline { get; init; }

    /// <summary>
    /// Reads the logs that the request selects, at the caller's pace: what there is now, or, when they are followed, also what comes, from tasks that come too.
    /// </summary>
    /// <exception cref="UseCaseException">The selector is missing or empty.</exception>
    /// <exception cref="IncompleteLogsException">At the end: some logs could not be had.</exception>
    public async IAsyncEnumerable<IReadOnlyList<LogMessage>> ReadAsync(
        SubscribeLogsRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (request.Selector is null)
        {
            throw UseCaseException.Invalid("log selector must be provided");
        }

        if (request.Selector.CalculateSize() + (request.Saved?.CalculateSize() ?? 0) == 0)
        {
            throw UseCaseException.Invalid("log selector must not be empty");
        }

        if (request.Options?.Until is { } until)
        {
            EventFilter.ValidateRange(request.Options.Since, until);
            request.Options.Follow &= until > time.GetUtcNow().ToTimestamp();
        }

        if (request.Saved is not null)
        {
            request.Saved = SavedLogPlan.SelectorOf(store.Current, request, UserCall.Deployer is not null);
            foreach (var warning in SavedLogPlan.WarningsOf(store.Current, request, await RemovalsAsync(request)))
            {
                yield return [SavedLogPlan.Warning(warning)];
            }
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var queue = new LogQueue(Capacity);
        var subscription = new LogSubscription(request, queue, store, (node, wanted) => new NodeLogReader(node, wanted, store, logs, ids, time));
        var reading = subscription.RunAsync(ending.Token);
        try
        {
            while (await TakeAsync(queue, request.Options, cancellationToken) is { } messages)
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

    private async Task<IReadOnlyList<LogMessage>?> TakeAsync(
        LogQueue queue, LogSubscriptionOptions? options, CancellationToken cancellationToken)
    {
        var taking = queue.TakeAsync(cancellationToken);
        var until = options is { Follow: true } ? options.Until : null;
        while (until is not null && !await taking.WithinAsync(Quiet, time, cancellationToken))
        {
            if (until < (time.GetUtcNow() - Quiet).ToTimestamp())
            {
                queue.Complete();
            }
        }

        return await taking;
    }

    private async Task<IEnumerable<TimelineEvent>> RemovalsAsync(SubscribeLogsRequest request)
    {
        try
        {
            return Timeline is null ? [] : await Timeline.NodeRemovalsAsync(request.Options?.Since);
        }
        catch (IOException)
        {
            // The logs do not depend on the timeline.
            return [];
        }
    }
}

/// <summary>Some of the logs that were asked for could not be had; the others have been delivered.</summary>
/// <param name="reasons">One for each node or task whose logs are missing.</param>
public sealed class IncompleteLogsException(IEnumerable<string> reasons) : Exception(
    $"warning: incomplete log stream. some logs could not be retrieved for the following reasons: {string.Join(", ", reasons)}");

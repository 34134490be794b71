using System.Runtime.CompilerServices;
using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>Streams the selected tasks' logs for one subscription, with backpressure and a rate limit equal to Docker's.</summary>
internal sealed class LogSubscription(
    SubscriptionMessage subscription, INodeTasks worker, string nodeId, TimeProvider time)
{
    private const int Capacity = 64 << 10;
    private const int BytesPerSecond = 10 << 20;

    private readonly LogSelector _selector = subscription.Selector ?? new LogSelector();
    private readonly LogSubscriptionOptions _options = subscription.Options ?? new LogSubscriptionOptions();
    private readonly LogQueue _queue = new(Capacity);

    private readonly RangeReader? _saved = subscription.Saved is not null && worker.Archive is { } archive
        ? new RangeReader(subscription, archive, nodeId, time)
        : null;

    /// <summary>Sends until all is sent, or for ever when it is followed. Never fails: what breaks here is the reader's to notice.</summary>
    public async Task PublishAsync(ILogClient client, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = ReadAsync(ending.Token);
        try
        {
            await client.PublishAsync(MessagesAsync(ending.Token), ending.Token);
        }
        catch (Exception e) when (e is RpcException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // Nobody reads any more, or the connection is lost: the session notices that by itself.
        }

        ending.Cancel();
        await reading;
    }

    private async IAsyncEnumerable<PublishLogsMessage> MessagesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var rate = new ByteRate(BytesPerSecond, time);
        while (await _queue.TakeAsync(cancellationToken) is { } messages)
        {
            await rate.PassAsync(messages.Sum(m => m.Data.Length), cancellationToken);
            yield return new PublishLogsMessage { SubscriptionId = subscription.Id, Messages = { messages } };
        }

        yield return new PublishLogsMessage { SubscriptionId = subscription.Id, Close = true };
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var readers = new Dictionary<ILoggedTask, Task>();
        var options = _options;
        try
        {
            if (_saved is not null)
            {
                var present = worker.Select(_selector);
                await _saved.ReadAsync(present, _queue, cancellationToken);
                foreach (var runner in present)
                {
                    var mayWrite = options.Follow && runner.Status.State <= TaskState.Running;
                    var hasMore = mayWrite || _saved.HasRuntimeLines(runner);
                    readers.Add(runner, hasMore ? ReadAsync(runner, options, cancellationToken) : Task.CompletedTask);
                }
            }

            while (true)
            {
                var another = worker.NextTask;
                var selected = worker.Select(_selector);
                foreach (var gone in readers.Keys.Except(selected).Where(r => readers[r].IsCompleted).ToList())
                {
                    readers.Remove(gone);
                }

                foreach (var runner in selected.Where(r => !readers.ContainsKey(r)))
                {
                    readers.Add(runner, ReadAsync(runner, options, cancellationToken));
                }

                if (!_options.Follow)
                {
                    break;
                }

                // The last lines so far are asked of the tasks that are there; one that comes later is read whole.
                options = _options.Clone();
                options.Tail = 0;
                await another.OrCancelledAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // Nobody reads any more.
        }

        await Task.WhenAll(readers.Values);
        _queue.Complete();
    }

    private async Task ReadAsync(
        ILoggedTask runner, LogSubscriptionOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var messages = _saved is null
                ? runner.ReadLogsAsync(options, cancellationToken)
                : runner.ReadRuntimeLogsAsync(options, cancellationToken);
            await foreach (var message in messages)
            {
                await _queue.AddAsync([message], cancellationToken);
            }
        }
        catch (Exception e) when (e is TaskException or IOException or OperationCanceledException)
        {
            // The task is gone, or its runtime keeps no logs: the others' go on.
            if (!cancellationToken.IsCancellationRequested && NeedsWarning(runner, e))
            {
                var warning = new LogMessage
                {
                    Context = new LogContext { NodeId = nodeId },
                    Warning = $"the log of task {runner.Assigned.Id} is incomplete: {e.Message}",
                    IsUnavailable = e is TaskException { IsTemporary: true },
                };
                await _queue.AddAsync([warning], cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private bool NeedsWarning(ILoggedTask runner, Exception failure)
    {
        var hasLog = runner.Status.State is TaskState.Starting or TaskState.Running
            && runner.Assigned.DesiredState <= TaskState.Running
            && failure is not OperationCanceledException;
        return (_saved is not null && !_options.Follow) || (_options.AcceptsWarnings && hasLog);
    }
}

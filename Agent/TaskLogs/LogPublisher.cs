using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>Serves one manager's log subscriptions for the duration of the session.</summary>
internal sealed class LogPublisher(INodeTasks worker, TimeProvider time)
{
    /// <summary>Named in saved lines, whose tasks are gone.</summary>
    public string NodeId { get; init; } = "";

    /// <summary>Runs until cancelled. Without a log broker there is nothing to do, and the session goes on.</summary>
    /// <exception cref="IOException">The manager has ended the subscriptions.</exception>
    public async Task RunAsync(ILogClient? client, CancellationToken cancellationToken)
    {
        var running = new Dictionary<string, (CancellationTokenSource Stop, Task Work)>();
        try
        {
            await (client is null
                ? new TaskCompletionSource().Task.OrCancelledAsync(cancellationToken)
                : ListenAsync(client, running, cancellationToken));
        }
        finally
        {
            foreach (var (stop, work) in running.Values)
            {
                stop.Cancel();
                await work;
                stop.Dispose();
            }
        }

        throw new IOException("the manager closed the log subscription stream");
    }

    private async Task ListenAsync(
        ILogClient client, Dictionary<string, (CancellationTokenSource Stop, Task Work)> running, CancellationToken cancellationToken)
    {
        await foreach (var subscription in client.ListenAsync(cancellationToken))
        {
            foreach (var (id, done) in running.Where(r => r.Value.Work.IsCompleted).ToList())
            {
                running.Remove(id);
                done.Stop.Dispose();
            }

            if (subscription.Close)
            {
                running.GetValueOrDefault(subscription.Id).Stop?.Cancel();
            }
            else if (!running.ContainsKey(subscription.Id))
            {
                var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                var reading = new LogSubscription(subscription, worker, NodeId, time);
                running.Add(subscription.Id, (stop, reading.PublishAsync(client, stop.Token)));
            }
        }
    }
}

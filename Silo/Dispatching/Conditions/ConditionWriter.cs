using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Stores the conditions that heartbeats carry. No heartbeat waits for the write, and the next one repeats a write
/// that has failed.
/// </summary>
internal sealed class ConditionWriter(ISwarmStore store, TimeProvider time)
{
    // Bounds the writes that one faulty agent can cause.
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, bool> _busyNodes = [];

    public void Note(string nodeId, string sessionId, NodeConditionReport report)
    {
        var view = store.Current;
        if (view.Find<Node>(nodeId) is not { Status: { } status } node)
        {
            return;
        }

        var isHealthyAsStored = status.Conditions.Count == 0 && report.Conditions.Count == 0;
        if (isHealthyAsStored || view.Find<NodeSession>(nodeId) is not { } session || session.SessionId != sessionId)
        {
            return;
        }

        var next = ConditionChanges.Next(status.Conditions, report.Conditions, time.GetUtcNow());
        if (next is null || !_busyNodes.TryAdd(nodeId, true))
        {
            return;
        }

        var changed = node.Clone();
        changed.Status.Conditions.Clear();
        changed.Status.Conditions.AddRange(next);
        _ = WriteAsync(nodeId, new StoreTransaction().RequireUnchanged(session).Update(changed));
    }

    private async Task WriteAsync(string nodeId, StoreTransaction transaction)
    {
        try
        {
            await store.CommitAsync(transaction, CancellationToken.None);
            await Task.Delay(MinInterval, time);
        }
        finally
        {
            _busyNodes.TryRemove(nodeId, out _);
        }
    }
}

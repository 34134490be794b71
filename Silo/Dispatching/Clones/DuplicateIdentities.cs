using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching.Clones;

/// <summary>
/// Marks a node while its clone tries to connect. A clone stays with the manager that has refused it, so that manager
/// can remove the mark when the attempts end. If it fails, another one does.
/// </summary>
internal sealed partial class DuplicateIdentities(ISwarmStore store, TimeProvider time, ILogger? logger)
{
    private const int LongestHostname = 253;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // A clone tries every five seconds.
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(20);

    // By node: the last attempt, or when this manager became responsible for the mark.
    private readonly ConcurrentDictionary<string, long> _quietSince = new();

    /// <summary>A clone was refused. If the write fails, its next attempt repeats it.</summary>
    public async Task NoteAsync(string nodeId, string address, string hostname, CancellationToken cancellationToken)
    {
        _quietSince[nodeId] = time.GetTimestamp();
        var view = store.Current;
        if (view.Find<Node>(nodeId) is not { Status: { } status } node)
        {
            return;
        }

        if (status.DuplicateIdentity is { } known && IsOfRunningManager(view, known))
        {
            return;
        }

        var duplicate = new DuplicateIdentity
        {
            Addr = address,
            Hostname = hostname[..Math.Min(hostname.Length, LongestHostname)],
            Since = status.DuplicateIdentity?.Since ?? Timestamp.FromDateTimeOffset(time.GetUtcNow()),
            ManagerBootId = store.BootId,
        };
        var result = await store.CommitAsync(Marked(node, duplicate), cancellationToken);
        if (result.IsCommitted && logger is not null)
        {
            LogRefused(logger, nodeId, address);
        }
    }

    /// <summary>Removes the marks of clones that have stopped trying, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await time.DelayAsync(Period, cancellationToken);
            var view = store.Current;
            var marked = view.All<Node>().Where(node => IsResponsibleFor(view, node)).ToDictionary(node => node.Id);
            foreach (var nodeId in _quietSince.Keys.Where(id => !marked.ContainsKey(id)))
            {
                _quietSince.TryRemove(nodeId, out _);
            }

            foreach (var node in marked.Values)
            {
                if (time.GetElapsedTime(_quietSince.GetOrAdd(node.Id, time.GetTimestamp())) >= QuietTime)
                {
                    await store.CommitAsync(Marked(node, null), cancellationToken);
                }
            }
        }
    }

    private static StoreTransaction Marked(Node node, DuplicateIdentity? duplicate)
    {
        var marked = node.Clone();
        marked.Status.DuplicateIdentity = duplicate;
        return new StoreTransaction().Update(marked);
    }

    private bool IsResponsibleFor(StoreView view, Node node) => node.Status?.DuplicateIdentity is { } duplicate
        && (duplicate.ManagerBootId == store.BootId || !IsOfRunningManager(view, duplicate));

    private bool IsOfRunningManager(StoreView view, DuplicateIdentity duplicate) =>
        duplicate.ManagerBootId == store.BootId
        || view.All<Manager>().Any(m => m.BootId == duplicate.ManagerBootId && NodeStates.IsAwaited(view, m.Id));

    [LoggerMessage(5470, LogLevel.Warning, "refusing a clone of node {NodeId} at {Address}")]
    private static partial void LogRefused(ILogger logger, string nodeId, string address);
}

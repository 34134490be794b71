using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Loops;

/// <summary>
/// Monitors the sessions of failed or restarted managers. A node that has not reconnected after a full grace period, by this manager's clock, is DOWN.
/// </summary>
public sealed class NodeMonitorLoop(ISwarmStore store, Func<string, bool> isReachable, TimeProvider time, TimeSpan? grace = null) : ILeaderLoop
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private const int GraceMultiplier = 3;

    private TimeSpan Grace => grace
        ?? GraceMultiplier * (store.Current.Cluster?.Spec?.Dispatcher?.HeartbeatPeriod?.ToTimeSpan() ?? TimeSpan.FromSeconds(5));

    /// <inheritdoc />
    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var suspected = new Dictionary<string, (string SessionId, long Since)>();
        while (true)
        {
            var view = store.Current;
            foreach (var managerId in view.All<Manager>().Select(m => m.Id).Concat(Removed(view)).ToList())
            {
                await CheckAsync(view, managerId, suspected, term, cancellationToken);
            }

            await Task.Delay(Period, time, cancellationToken);
        }
    }

    // Managers that are gone, or are workers now, may have left sessions behind.
    private static IEnumerable<string> Removed(StoreView view) =>
        view.All<NodeSession>().Select(s => s.ManagerId).Where(id => view.Find<Manager>(id) is null).Distinct();

    private async Task CheckAsync(
        StoreView view, string managerId, Dictionary<string, (string SessionId, long Since)> suspected, long term, CancellationToken cancellationToken)
    {
        var manager = view.Find<Manager>(managerId);
        var isAlive = manager is not null && isReachable(manager.Addr);
        foreach (var session in view.Sessions.OfManager(managerId))
        {
            if (isAlive && session.ManagerBootId == manager!.BootId)
            {
                suspected.Remove(session.Id);
                continue;
            }

            if (!suspected.TryGetValue(session.Id, out var known) || known.SessionId != session.SessionId)
            {
                suspected[session.Id] = (session.SessionId, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(known.Since) > Grace
                && NodeStates.Down(view, session, "heartbeat failure: the node did not reconnect after its manager failed") is { } transaction)
            {
                await store.CommitAsync(transaction.UnderTerm(term), cancellationToken);
            }
        }
    }
}

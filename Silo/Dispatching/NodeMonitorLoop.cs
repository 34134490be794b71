using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Monitors the sessions of failed or restarted managers. A node that has not reconnected after a full grace period, not counting pauses of this process, is DOWN.
/// </summary>
public sealed class NodeMonitorLoop(ISwarmStore store, Func<string, bool> isReachable, TimeProvider time, TimeSpan? grace = null, ILogger? logger = null) : ILeaderLoop
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <inheritdoc />
    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var (hold, suspects) = (new ReschedulingHold(time, logger), new Dictionary<string, Suspect>());
        while (true)
        {
            var view = store.Current;
            var returned = suspects.Values.Count(s => view.Find<NodeSession>(s.Session.Id)?.SessionId != s.Session.SessionId);
            var elapsed = returned < NodeStates.StormRate ? Period : TimeSpan.Zero;
            if (returned >= NodeStates.StormRate)
            {
                suspects.Clear();
            }

            suspects = Orphans(view).ToDictionary(s => s.Session.Id, s => s.After(suspects.GetValueOrDefault(s.Session.Id), elapsed));
            var writes =
                from suspect in suspects.Values
                let overdue = suspect.Waited - (suspect.Session.ManagerId == MemberEngines.ImportedSession ? MemberEngines.ImportGrace : grace ?? NodeStates.ReconnectGrace(view))
                where overdue > TimeSpan.Zero && elapsed > TimeSpan.Zero
                let outageEnd = Outages.EndedSince(view, suspect.Session.Meta.Version.Index, time.GetUtcNow())
                select hold.Expire(
                    view, suspect.Session, overdue, "heartbeat failure: the node did not reconnect after its manager failed",
                    suspects.ContainsKey, outageEnd)?.UnderTerm(term);
            var endedWaits = Outages.EndWaits(view, time.GetUtcNow()).Select(write => write.UnderTerm(term));
            await store.CommitAllAsync([.. writes.OfType<StoreTransaction>(), .. endedWaits], cancellationToken);
            await Task.Delay(Period, time, cancellationToken);
            if (suspects.Count == 0)
            {
                await WaitWhileQuietAsync(view, cancellationToken);
            }
        }
    }

    // A round reads every node and session. Without a wait that can run out, the same state gives the same result.
    private async Task WaitWhileQuietAsync(StoreView view, CancellationToken cancellationToken)
    {
        if (!ReferenceEquals(store.Current, view) || view.All<Node>().Any(n => n.Status?.AwaitedSince is not null))
        {
            return;
        }

        while (ReferenceEquals(store.Current, view) && view.All<Manager>().All(m => isReachable(m.Addr)))
        {
            await Task.Delay(Period, time, cancellationToken);
        }
    }

    // Managers that are gone, or are workers now, may have left sessions behind too.
    private IEnumerable<Suspect> Orphans(StoreView view)
    {
        var boots = view.All<Manager>().Where(m => isReachable(m.Addr)).ToDictionary(m => m.Id, m => m.BootId);
        return view.All<NodeSession>().Where(s => boots.GetValueOrDefault(s.ManagerId) != s.ManagerBootId && NodeStates.IsAwaited(view, s.Id))
            .Select(s => new Suspect(s, TimeSpan.Zero));
    }

    private sealed record Suspect(NodeSession Session, TimeSpan Waited)
    {
        public Suspect After(Suspect? previous, TimeSpan elapsed) => previous?.Session.SessionId == Session.SessionId ? this with { Waited = previous.Waited + elapsed } : this;
    }
}

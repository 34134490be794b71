using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Applies <see cref="ReleaseJudge"/> to the running releases. It sleeps while there is none.</summary>
public sealed class ReleaseLoop(ISwarmStore store, CollectRequests collect, IIdSource ids, TimeProvider time)
    : ILeaderLoop
{
    // Large releases are judged less often, so that they take a fifth of a core.
    // A stall of the machine looks like work, so the pause has a limit.
    private const int PausePerWork = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromHours(1);

    /// <inheritdoc />
    public Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var changed = new AsyncSignal();
        return LoopGroup.RunAsync(
            cancellationToken,
            stop => store.FollowAsync(_ => changed.Set(), batch => Notice(batch, changed), stop, ObjectKind.Release),
            stop => DecideAsync(changed, term, stop));
    }

    private static void Notice(ChangeBatch batch, AsyncSignal changed)
    {
        if (batch.Changes.Any(change => change.Kind == ObjectKind.Release))
        {
            changed.Set();
        }
    }

    private async Task DecideAsync(AsyncSignal changed, long term, CancellationToken cancellationToken)
    {
        var sweptAt = time.GetTimestamp();
        while (true)
        {
            var view = store.Current;
            var begin = time.GetTimestamp();
            var transactions = await DecideAsync(view, cancellationToken);
            if (time.GetElapsedTime(sweptAt) >= SweepInterval)
            {
                transactions.AddRange(Sweep(view));
                sweptAt = begin;
            }

            var work = time.GetElapsedTime(begin);
            var pause = TimeSpan.FromTicks(Math.Clamp(work.Ticks * PausePerWork, MinPause.Ticks, MaxPause.Ticks));
            if (transactions.Count > 0)
            {
                await store.CommitAllAsync(transactions.ConvertAll(t => t.UnderTerm(term)), cancellationToken);
            }

            // A view keeps all that is removed during the wait in memory.
            var hasRunning = view.RunningReleases().Count > 0;
            view = null;
            await (hasRunning
                ? time.DelayAsync(pause, cancellationToken)
                : changed.WaitAsync(SweepInterval, time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static IEnumerable<StoreTransaction> Sweep(StoreView view) =>
        ReleaseHistory.Abandoned(view).Select(release => ReleaseHistory.Remove(new StoreTransaction(), [release]));

    internal async Task<List<StoreTransaction>> DecideAsync(StoreView view, CancellationToken cancellationToken)
    {
        var transactions = new List<StoreTransaction>();
        foreach (var release in view.RunningReleases().OrderBy(release => release.Id, StringComparer.Ordinal))
        {
            if (ReleaseDecisions.Next(view, release, ids, time.GetUtcNow()) is not { } next)
            {
                continue;
            }

            var services = RequestWarnings.ServicesOf(view, next);
            var reports = await Task.WhenAll(services.Select(service => collect(view, service.Id, cancellationToken)));
            foreach (var (service, requests) in services.Zip(reports))
            {
                RequestWarnings.Add(next, service, requests);
            }

            transactions.Add(new StoreTransaction().Update(next));
        }

        return transactions;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Judges the releases that run, or have just succeeded. It sleeps while there is none.</summary>
public sealed class ReleaseLoop(ISwarmStore store, IIdSource ids, TimeProvider time) : ILeaderLoop
{
    // Large releases are judged less often, so that they take a fifth of a core.
    // A stall of the machine looks like work, so the pause has a limit.
    private const int PausePerWork = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan CrashInterval = TimeSpan.FromSeconds(2);

    private long? _crashesSeenAt;
    private bool _watchesCrashes;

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
            var transactions = Decide(view);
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
                : changed.WaitAsync(_watchesCrashes ? CrashInterval : SweepInterval, time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static IEnumerable<StoreTransaction> Sweep(StoreView view) =>
        ReleaseHistory.Abandoned(view).Select(release => ReleaseHistory.Remove(new StoreTransaction(), [release]));

    internal List<StoreTransaction> Decide(StoreView view)
    {
        var now = time.GetUtcNow();
        var running = view.RunningReleases().OrderBy(release => release.Id, StringComparer.Ordinal).ToList();
        var decided = running.ConvertAll(release => ReleaseDecisions.Next(view, release, ids, now));
        var isCrashCheckDue = _crashesSeenAt is not { } seenAt || time.GetElapsedTime(seenAt) >= CrashInterval;
        if (isCrashCheckDue || running.Count == 0)
        {
            var recent = view.All<Release>().Where(release => LateFailures.AreWatched(release, now)).ToList();
            decided.AddRange(recent.Select(release => ReleaseDecisions.AfterSuccess(view, release, ids, now)));
            _crashesSeenAt = time.GetTimestamp();
            _watchesCrashes = recent.Count > 0;
        }

        return [.. decided.OfType<Release>().Select(next => ReleaseDecisions.Store(view, next))];
    }
}

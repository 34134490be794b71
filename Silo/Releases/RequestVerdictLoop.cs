using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Tests released services, and stores their verdicts. It sleeps while none is watched.</summary>
public sealed class RequestVerdictLoop(
    ISwarmStore store, CollectRequests collect, ITaskProbes probes, IIdSource ids, TimeProvider time) : ILeaderLoop
{
    // With many services, the loop takes a fifth of a core at most.
    private const int PausePerWork = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DecidedInterval = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal _changed = new();

    // Answers are valid for one version of a service in one release.
    private Dictionary<(string ServiceId, ulong SpecVersion, string? ReleaseId), SiteWatch> _watches = [];
    private volatile bool _awaitsTasks;

    /// <inheritdoc />
    public Task RunAsync(long term, CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(
            _ => _changed.Set(), Notice, stop, ObjectKind.Release, ObjectKind.Service, ObjectKind.Task),
        stop => WatchAsync(term, stop));

    internal async Task<List<StoreTransaction>> DecideAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        var now = time.GetUtcNow();
        var earlier = _watches;
        var transactions = new List<StoreTransaction>();
        var awaitsTasks = false;
        _watches = [];
        foreach (var service in view.Services.HoldingKey(StoreKeys.UseOfRoutes))
        {
            if (RequestDecisions.StageOf(view, service, now) is not { } stage)
            {
                continue;
            }

            var release = RequestDecisions.LastReleaseOf(view, service);
            var key = (service.Id, service.RequestVerdict.SpecVersion, release?.Id);
            var watch = _watches[key] = earlier.GetValueOrDefault(key) ?? new SiteWatch(probes, _changed.Set);
            var input = ReleaseDecisions.InputOf(view, service.Id, ids, now);
            var isOpen = RequestVerdicts.IsOpen(service);
            awaitsTasks |= isOpen;
            watch.Keep(taskId => view.Find<SwarmTask>(taskId) is not null);
            var due = RequestDecisions.DueTests(input, await watch.ReadAsync(stage, now));
            watch.Test(due, service.RequestVerdict, now, cancellationToken);
            watch.Collect(() => collect(view, service.Id, cancellationToken), isOpen ? Interval : DecidedInterval, now);
            if (RequestDecisions.Next(view, input, await watch.ReadAsync(stage, now)) is { } transaction)
            {
                transactions.Add(transaction);
            }
        }

        _awaitsTasks = awaitsTasks;
        return transactions;
    }

    private void Notice(ChangeBatch batch)
    {
        if (batch.Changes.Any(IsOfInterest))
        {
            _changed.Set();
        }

        bool IsOfInterest(StoreChange change) => change.Kind switch
        {
            ObjectKind.Task => _awaitsTasks && change.New is SwarmTask task && task.IsRouted(),
            ObjectKind.Service => change.New is Service { RequestVerdict: not null },
            _ => change.Kind == ObjectKind.Release,
        };
    }

    private async Task WatchAsync(long term, CancellationToken cancellationToken)
    {
        // The questions of an earlier term were cancelled.
        _watches = [];
        while (true)
        {
            var begin = time.GetTimestamp();
            var transactions = await DecideAsync(cancellationToken);
            var pause = TimeSpan.FromTicks(
                Math.Clamp(time.GetElapsedTime(begin).Ticks * PausePerWork, MinPause.Ticks, Interval.Ticks));
            if (transactions.Count > 0)
            {
                await store.CommitAllAsync(transactions.ConvertAll(t => t.UnderTerm(term)), cancellationToken);
            }

            await time.DelayAsync(pause, cancellationToken);
            await _changed.WaitAsync(_watches.Count > 0 ? Interval : Timeout.InfiniteTimeSpan, time, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}

using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.OffsiteBackups;
using SwarmOrleans.Control.Recovering;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Runs the restores from the backup target, and the steps of a recovery.</summary>
internal sealed partial class RestoreLoop(
    ISwarmStore store, RestoreRunner runner, TimeProvider time, ILogger<RestoreLoop> logger) : ILeaderLoop
{
    private const int MaxRestores = 4;
    private const int RetainedRestores = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(15);

    // A round's view keeps what is removed after it in memory, until the next round.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = logger;
    private readonly AsyncSignal _changed = new();

    public Task RunAsync(long term, CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(_ => _changed.Set(), Observe, stop),
        stop => RestoreAsync(term, stop));

    private void Observe(ChangeBatch batch)
    {
        if (batch.Changes.Any(change => change.Kind is ObjectKind.VolumeRestore or ObjectKind.Recovery))
        {
            _changed.Set();
        }
    }

    private async Task RestoreAsync(long term, CancellationToken cancellationToken)
    {
        await using var running = new RunningJobs<string>(_changed);
        var rows = new RowWrites(store, time, term);
        var startedAt = new Dictionary<string, long>();
        var began = time.GetTimestamp();
        var released = (Held: -1, At: began);
        while (true)
        {
            await running.SweepAsync(IsObsolete);
            var view = store.Current;
            var writes = ExpiredIn(view);
            var recovery = view.Find<Recovery>(Recovery.RowId);
            if (recovery is { IsDone: false })
            {
                var held = view.All<Service>().Count(service => service.RecoveryHold.Length > 0);
                released = held == released.Held ? released : (held, time.GetTimestamp());
                var idle = time.GetElapsedTime(released.At);
                var state = new RecoveryState(view, recovery, time.GetElapsedTime(began), idle, time.GetUtcNow());
                writes.AddRange(RecoverySteps.Next(state));
            }

            if (writes.Count > 0)
            {
                await store.CommitAllAsync(writes.ConvertAll(write => write.UnderTerm(term)), cancellationToken);
                await time.DelayAsync(MinInterval, cancellationToken);
                _changed.Set();
                view = store.Current;
            }

            var active = view.All<VolumeRestore>().Where(VolumeRestores.IsActive).ToList();
            var ready = active.Where(restore => RestoreRunner.HasWork(view, restore));
            foreach (var restore in ready.OrderBy(restore => startedAt.GetValueOrDefault(restore.Id)))
            {
                var isResting = restore is { Stage: VolumeRestore.Types.Stage.Waiting, Error.Length: > 0 }
                    && startedAt.TryGetValue(restore.Id, out var last)
                    && time.GetElapsedTime(last) < RetryInterval;
                if (!isResting && running.Jobs.Count < MaxRestores && !running.Jobs.Contains(restore.Id))
                {
                    startedAt[restore.Id] = time.GetTimestamp();
                    running.Start(restore.Id, stop => StepAsync(restore, rows, stop));
                }
            }

            var isIdle = active.Count == 0 && recovery is not { IsDone: false };
            if (isIdle)
            {
                startedAt.Clear();
            }

            await _changed.WaitAsync(isIdle ? IdleInterval : Interval, time, cancellationToken);
        }
    }

    private static List<StoreTransaction> ExpiredIn(StoreView view)
    {
        var expired = view.All<VolumeRestore>()
            .Where(restore => restore is { Stage: VolumeRestore.Types.Stage.Done, IsRecovery: false })
            .OrderByDescending(restore => restore.Meta.Version.Index)
            .Skip(RetainedRestores);
        return [.. expired.Select(restore => new StoreTransaction().Remove(restore))];
    }

    private bool IsObsolete(string id) => store.Current.Find<VolumeRestore>(id) is not { } restore
        || !VolumeRestores.IsActive(restore);

    private async Task StepAsync(VolumeRestore restore, RowWrites rows, CancellationToken cancellationToken)
    {
        if (await runner.StepAsync(restore, rows, cancellationToken) is { } error)
        {
            LogFailed(restore.Volume, error);
        }
    }

    [LoggerMessage(5603, LogLevel.Warning, "the restore of volume {Volume} has failed: {Reason}")]
    private partial void LogFailed(string volume, string reason);
}

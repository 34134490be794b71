using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Takes the steps of restores and of a recovery, and starts the jobs that they wait for.</summary>
internal sealed partial class RestoreLoop(
    ISwarmStore store, RestoreJobs jobs, TimeProvider time, ILogger<RestoreLoop> logger) : ILeaderLoop
{
    private const int MaxDownloads = 4;
    private const int MaxJobs = 32;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(15);

    // A round's view keeps what is removed after it in memory, until the next round.
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = logger;
    private readonly AsyncSignal _changed = new();

    public Task RunAsync(long term, CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(_ => _changed.Set(), Observe, stop, ObjectKind.VolumeRestore, ObjectKind.Recovery),
        stop => RestoreAsync(term, stop));

    private static Job JobOf(VolumeRestore row) => new(row.Id, row.Progress?.Sequence ?? 0);

    private static bool Downloads(VolumeRestore? row) => row is { Stage: Stage.Waiting or Stage.Downloading };

    private void Observe(ChangeBatch batch)
    {
        if (batch.Changes.Any(change => change.Kind is ObjectKind.VolumeRestore or ObjectKind.Recovery))
        {
            _changed.Set();
        }
    }

    private async Task RestoreAsync(long term, CancellationToken cancellationToken)
    {
        await using var running = new RunningJobs<Job>(_changed);
        var rows = new RowWrites(store, time, term);
        var seenAt = new Dictionary<Job, long>();
        var startedAt = new Dictionary<Job, long>();
        var began = time.GetTimestamp();
        var released = (Held: -1, At: began);
        while (true)
        {
            await running.SweepAsync(IsObsolete);
            var hasWritten = await AdvanceAsync(rows, seenAt, cancellationToken);
            var view = store.Current;
            var writes = RestoreUpkeep.Expire(view).ToList();
            var recovery = view.Find<Recovery>(Recovery.RowId);
            if (recovery is { IsDone: false })
            {
                var held = view.All<Service>().Count(service => service.RecoveryHold.Length > 0);
                released = held == released.Held ? released : (held, time.GetTimestamp());
                var idle = time.GetElapsedTime(released.At);
                var state = new RecoveryState(view, recovery, time.GetElapsedTime(began), idle, time.GetUtcNow());
                writes.AddRange(RecoverySteps.Next(state));
            }

            if (writes.Count > 0 || hasWritten)
            {
                await store.CommitAllAsync(writes.ConvertAll(write => write.UnderTerm(term)), cancellationToken);
                await time.DelayAsync(MinInterval, cancellationToken);
                _changed.Set();
            }

            StartJobs(running, rows, startedAt);
            var isIdle = !view.All<VolumeRestore>().Any(RestoreFacts.IsActive) && recovery is not { IsDone: false };
            await _changed.WaitAsync(isIdle ? IdleInterval : Interval, time, cancellationToken);
        }
    }

    // One group after the other, so that each sees which services the others have taken.
    private async Task<bool> AdvanceAsync(
        RowWrites rows, Dictionary<Job, long> seenAt, CancellationToken cancellationToken)
    {
        var groups = store.Current.All<VolumeRestore>().Where(row => row.Plan is not null && row.IsInProgress());
        var steps = groups.Select(JobOf).OrderBy(step => step.Id, StringComparer.Ordinal).ToList();
        foreach (var ended in seenAt.Keys.Except(steps).ToList())
        {
            seenAt.Remove(ended);
        }

        var hasWritten = false;
        foreach (var step in steps)
        {
            seenAt.TryAdd(step, time.GetTimestamp());
            var view = store.Current;
            if (view.Find<VolumeRestore>(step.Id) is { } row
                && JobOf(row) == step
                && RestoreSteps.Next(view, row, time.GetElapsedTime(seenAt[step]), time.GetUtcNow()) is { } write)
            {
                await rows.TryAsync(write, cancellationToken);
                hasWritten = true;
            }
        }

        return hasWritten;
    }

    private void StartJobs(RunningJobs<Job> running, RowWrites rows, Dictionary<Job, long> startedAt)
    {
        var view = store.Current;
        foreach (var old in startedAt.Where(start => time.GetElapsedTime(start.Value) > RetryInterval).ToList())
        {
            startedAt.Remove(old.Key);
        }

        // Those that have failed come last, and in turn.
        var ready = view.All<VolumeRestore>().Where(row => RestoreJobs.HasWork(view, row));
        foreach (var row in ready.OrderBy(row => row.Meta.Version.Index).ThenBy(row => row.Id, StringComparer.Ordinal))
        {
            var job = JobOf(row);
            var others = running.Jobs;
            var mayRepeat = row is { Stage: Stage.Waiting, Error.Length: > 0 } or { Progress.Step: >= Step.Reverting };
            var downloads = others.Count(other => Downloads(view.Find<VolumeRestore>(other.Id)));
            var hasRoom = others.Count < MaxJobs && (!Downloads(row) || downloads < MaxDownloads);
            if (hasRoom && !others.Contains(job) && !(mayRepeat && startedAt.ContainsKey(job)))
            {
                startedAt[job] = time.GetTimestamp();
                running.Start(job, stop => RunJobAsync(row, rows, stop));
            }
        }
    }

    private bool IsObsolete(Job job) => store.Current.Find<VolumeRestore>(job.Id) is not { } row
        || JobOf(row) != job
        || (row.Progress is null && !RestoreFacts.IsActive(row));

    private async Task RunJobAsync(VolumeRestore row, RowWrites rows, CancellationToken cancellationToken)
    {
        if (await jobs.RunAsync(row, rows, cancellationToken) is { } error)
        {
            LogFailed(row.Volume, error);
        }
    }

    [LoggerMessage(5603, LogLevel.Warning, "the restore of volume {Volume} has failed: {Reason}")]
    private partial void LogFailed(string volume, string reason);

    private readonly record struct Job(string Id, ulong Sequence);
}

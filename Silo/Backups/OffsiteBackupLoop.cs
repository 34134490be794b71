using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Keeps a record for each unit, and runs the backups and checks that are requested or due (BAK-2).</summary>
internal sealed partial class OffsiteBackupLoop(
    ISwarmStore store,
    IBackupRunner runner,
    RepositoryChecker checker,
    SeriesGuard guard,
    TimeProvider time,
    ILogger<OffsiteBackupLoop> logger) : ILeaderLoop
{
    private static readonly ObjectKind[] Kinds =
        [ObjectKind.BackupTarget, ObjectKind.BackupRecord, ObjectKind.WalStream];


    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private readonly ILogger _logger = logger;
    private readonly AsyncSignal _changed = new();
    private long? _surveyedAt;

    public Task RunAsync(long term, CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(_ => _changed.Set(), Observe, stop, Kinds),
        stop => ScheduleAsync(term, stop));

    /// <summary>The target, unless backups are off or this swarm only rehearses a recovery.</summary>
    internal static BackupTarget? TargetIn(StoreView view) =>
        view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true }
            ? null
            : view.Find<BackupTarget>(BackupTarget.RowId);

    private static List<StoreTransaction> UpkeepOf(StoreView view, List<BackupUnit> units, HashSet<string> runningIds)
    {
        var writes = units
            .Where(unit => unit.Gap == BackupGap.None && view.Find<BackupRecord>(unit.Id) is null)
            .Select(unit => new StoreTransaction().Create(new BackupRecord { Id = unit.Id }))
            .ToList();
        var ids = units.Where(unit => unit.Gap == BackupGap.None).Select(unit => unit.Id).ToHashSet();
        var unmounted = units.Where(unit => unit.Gap == BackupGap.Unmounted).Select(unit => unit.Id).ToHashSet();
        unmounted.UnionWith(EarlierVolumes.Remembered(view, ids));
        foreach (var record in view.All<BackupRecord>().Where(record => !runningIds.Contains(record.Id)))
        {
            if (!ids.Contains(record.Id) && unmounted.Contains(record.Id) && record.LastGood is not null)
            {
                // Its last backup stays listed, but nothing would carry out a request.
                var idle = new BackupRecord(record) { IsRunning = false, IsRequested = false, CheckRequest = null };
                if (!idle.Equals(record))
                {
                    writes.Add(new StoreTransaction().Update(idle));
                }
            }
            else if (!ids.Contains(record.Id))
            {
                writes.Add(new StoreTransaction().Remove(record));
            }
            else if (record.IsRunning)
            {
                // An earlier leader has not finished it.
                var repeated = new BackupRecord(record) { IsRunning = false, IsRequested = true };
                writes.Add(new StoreTransaction().Update(repeated));
            }
        }

        return writes;
    }

    private void Observe(ChangeBatch batch)
    {
        if (batch.Changes.Any(change => Kinds.Contains(change.Kind)))
        {
            _changed.Set();
        }
    }

    private async Task ScheduleAsync(long term, CancellationToken cancellationToken)
    {
        await using var running = new RunningJobs<Job>(_changed);
        while (true)
        {
            var target = TargetIn(store.Current);
            await running.SweepAsync(job => job.Url != target?.Access.Url);
            if (target is not null)
            {
                await StepAsync(target, running, term, cancellationToken);
                await time.DelayAsync(MinInterval, cancellationToken);
            }

            await _changed.WaitAsync(target is null ? Timeout.InfiniteTimeSpan : Interval, time, cancellationToken);
        }
    }

    private async Task StepAsync(
        BackupTarget target, RunningJobs<Job> running, long term, CancellationToken cancellationToken)
    {
        var view = store.Current;
        var all = BaseBackups.WithAllUnits(view);
        var units = all.FindAll(unit => unit.Exclusion.Length == 0);
        var busy = running.Jobs.ConvertAll(job => job.Units);
        var upkeep = UpkeepOf(view, all, [.. busy.SelectMany(job => job).Select(unit => unit.Id)]);
        if (upkeep.Count > 0)
        {
            await store.CommitAllAsync(
                upkeep.ConvertAll(w => w.UnderTerm(term).RequireUnchanged(target)), cancellationToken);
            return;
        }

        var now = time.GetUtcNow();
        foreach (var job in BackupQueue.Next(view, units, target.Settings, busy, now))
        {
            var run = BackupTimes.RunOf(job[0], view.Find<BackupRecord>(job[0].Id)!, target.Settings, now);
            var begin = new StoreTransaction().UnderTerm(term).RequireUnchanged(target);
            foreach (var unit in job)
            {
                begin.Update(new BackupRecord(view.Find<BackupRecord>(unit.Id))
                {
                    IsRequested = false,
                    IsRunning = true,
                    AttemptedAt = now.ToTimestamp(),
                    AttemptedMode = unit.Mode,
                    Run = run,
                });
            }

            if ((await store.CommitAsync(begin, cancellationToken)).IsCommitted)
            {
                running.Start(new Job(target.Access.Url, job), stop => BackUpAsync(view, job, now, term, stop));
            }
        }

        if (!running.Jobs.Exists(job => job.IsMaintenance))
        {
            StartMaintenance(target, units, running, now);
        }
    }

    private void StartMaintenance(
        BackupTarget target, List<BackupUnit> units, RunningJobs<Job> running, DateTimeOffset now)
    {
        var view = store.Current;
        var busy = running.Jobs.SelectMany(job => job.Units).Select(unit => unit.Repository).ToHashSet();
        var idle = units.Where(unit => !busy.Contains(unit.Repository));
        var series = BackupHealth.OwnSeries(view);
        var isSurveyed = _surveyedAt is { } at && time.GetElapsedTime(at) < SeriesGuard.IntervalOf(series, now);
        if (series > 0 && !isSurveyed)
        {
            _surveyedAt = time.GetTimestamp();
            running.Start(new Job(target.Access.Url, [], IsMaintenance: true), stop => guard.SurveyAsync(target, stop));
        }
        else if (BackupHealth.NextCheck(view, idle, target.Settings, now) is { } repository)
        {
            // It occupies the repository, but no node.
            var job = new Job(target.Access.Url, [new BackupUnit("", repository)], IsMaintenance: true);
            running.Start(job, stop => CheckAsync(target, repository, stop));
        }
    }

    private async Task CheckAsync(BackupTarget target, string repository, CancellationToken cancellationToken)
    {
        try
        {
            if (await checker.RunAsync(target, repository, cancellationToken) is { Length: > 0 } error)
            {
                LogCheckFailed(repository, error);
            }
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            // Its end was not stored, so it is still due.
            LogCheckFailed(repository, e.Message);
            await time.DelayAsync(Interval, cancellationToken);
        }
    }

    private async Task BackUpAsync(
        StoreView before, List<BackupUnit> job, DateTimeOffset start, long term, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(before);
        IReadOnlyList<BackupOutcome> outcomes;
        try
        {
            outcomes = await runner.RunAsync(target, job, start, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Repeating it at once would pause the same containers again and again.
            LogCrashed(e);
            outcomes = job.ConvertAll(_ => BackupOutcome.Of(e));
        }

        cancellationToken.ThrowIfCancellationRequested();
        var rows = new RowWrites(store, time, term);
        foreach (var (unit, outcome) in job.Zip(outcomes))
        {
            await rows.UpdateAsync<BackupRecord>(
                unit.Id,
                record => record.IsRunning ? RecordAfter(before, unit, outcome, record) : null,
                cancellationToken);
            if (outcome.Result is { } result)
            {
                LogBackedUp(unit.Title, BackupNames.ShortId(result.Snapshot));
            }
            else
            {
                LogFailed(unit.Title, outcome.Message);
            }
        }
    }

    private BackupRecord RecordAfter(StoreView before, BackupUnit unit, BackupOutcome outcome, BackupRecord running)
    {
        var putOff = outcome.Result is null
            ? BackupQueue.PutOff(store.Current, unit, before.Find<BackupRecord>(unit.Id)!, running)
            : null;
        return putOff ?? outcome.ApplyTo(running, time.GetUtcNow());
    }

    [LoggerMessage(5600, LogLevel.Information, "backed up {Unit} as snapshot {SnapshotId}")]
    private partial void LogBackedUp(string unit, string snapshotId);

    [LoggerMessage(5601, LogLevel.Warning, "the backup of {Unit} has failed: {Reason}")]
    private partial void LogFailed(string unit, string reason);

    [LoggerMessage(5602, LogLevel.Error, "a backup has failed unexpectedly")]
    private partial void LogCrashed(Exception exception);

    [LoggerMessage(5610, LogLevel.Warning, "the check of repository {Repository} has failed: {Reason}")]
    private partial void LogCheckFailed(string repository, string reason);

    private sealed record Job(string Url, IReadOnlyList<BackupUnit> Units, bool IsMaintenance = false);
}

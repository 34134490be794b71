using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Keeps a row for each PostgreSQL with continuous backups, and runs its stream and its uploads.</summary>
internal sealed class WalLoop(
    ISwarmStore store, IWalAgents agents, ReceiverChoice receivers, WalArchive archive, TimeProvider time) : ILeaderLoop
{
    private const int MaxUploads = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private readonly AsyncSignal _changed = new();

    public Task RunAsync(long term, CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(_ => _changed.Set(), Observe, stop, ObjectKind.BackupTarget),
        stop => ScheduleAsync(term, stop));

    private void Observe(ChangeBatch batch)
    {
        if (batch.Changes.Any(change => change.Kind == ObjectKind.BackupTarget))
        {
            _changed.Set();
        }
    }

    private async Task ScheduleAsync(long term, CancellationToken cancellationToken)
    {
        await using var servers = new RunningJobs<ServerJob>(_changed);
        await using var uploads = new RunningJobs<string>(_changed);
        var rows = new RowWrites(store, time, term);
        List<ServerJob> wanted = [];
        ulong settledVersion = 0;
        while (true)
        {
            var isRehearsal = store.Current.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true };
            if (!isRehearsal && store.Current.Version != settledVersion)
            {
                await AdvanceAsync();
            }

            await servers.SweepAsync(job => !wanted.Contains(job));
            await uploads.SweepAsync(id => store.Current.Find<WalStream>(id) is null);
            if (!isRehearsal)
            {
                StartSessions(servers, wanted, rows);
                StartUploads(uploads, rows);
            }

            await time.DelayAsync(MinInterval, cancellationToken);
            await _changed.WaitAsync(PauseIn(store.Current), time, cancellationToken);
        }

        async Task AdvanceAsync()
        {
            var view = store.Current;
            var steps = new WalSteps(view);
            var writes = steps.Writes(time.GetUtcNow());
            wanted = steps.Jobs();
            settledVersion = writes.Count == 0 ? view.Version : 0;
            if (writes.Count > 0)
            {
                await store.CommitAllAsync(writes.ConvertAll(write => write.UnderTerm(term)), cancellationToken);
                _changed.Set();
            }
        }
    }

    private static TimeSpan PauseIn(StoreView view)
    {
        if (view.Count<WalStream>() > 0)
        {
            return Interval;
        }

        return view.Count<BackupTarget>() > 0 ? IdleInterval : Timeout.InfiniteTimeSpan;
    }

    private void StartSessions(RunningJobs<ServerJob> running, List<ServerJob> wanted, RowWrites rows)
    {
        foreach (var job in wanted.ExceptBy(running.Jobs.Select(other => other.RowId), job => job.RowId))
        {
            if (store.Current.Find<SwarmTask>(job.TaskId) is { } task)
            {
                var session = new WalSession(new WalRow(store, rows, job.RowId), task, agents, receivers, time);
                running.Start(job, stop => session.RunAsync(job.Streams, stop));
            }
        }
    }

    private void StartUploads(RunningJobs<string> running, RowWrites rows)
    {
        var view = store.Current;
        var busy = running.Jobs;
        var due = view.All<WalStream>()
            .Where(row => !busy.Contains(row.Id) && WalUploads.IsDue(view, row, time.GetUtcNow()))
            .OrderBy(row => row.ArchivedAt)
            .ThenBy(row => row.Id, StringComparer.Ordinal);
        foreach (var row in due.Take(MaxUploads - busy.Count))
        {
            running.Start(row.Id, stop => archive.RunAsync(new WalRow(store, rows, row.Id), stop));
        }
    }
}

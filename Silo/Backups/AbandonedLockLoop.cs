using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>
/// Removes the locks of lost machines (BAK-23). restic honours another machine's lock for 30 minutes.
/// </summary>
internal sealed partial class AbandonedLockLoop(
    ISwarmStore store,
    TargetRepositories repositories,
    BackupWrites writes,
    TimeProvider time,
    ILogger<AbandonedLockLoop> logger) : ILeaderLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(20);

    private readonly ILogger _logger = logger;

    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        var lost = new LostMachines();

        // Each read of the target may be billed, so a repository is cleared once for each loss.
        var dueAt = new Dictionary<string, DateTimeOffset>();
        while (true)
        {
            var view = store.Current;
            var version = lost.Version;
            var target = OffsiteBackupLoop.TargetIn(view);
            if (target is not null)
            {
                lost.Observe(view, time.GetUtcNow());
            }

            if (lost.Version != version)
            {
                dueAt.Clear();
            }

            if (target is not null && !lost.IsEmpty)
            {
                var names = WaitingRepositories(view, target, time.GetUtcNow());
                foreach (var name in names.Where(name => dueAt.GetValueOrDefault(name) <= time.GetUtcNow()))
                {
                    var isClear = await ClearAsync(target, name, lost, cancellationToken);
                    dueAt[name] = isClear ? DateTimeOffset.MaxValue : time.GetUtcNow() + RetryInterval;
                }
            }

            await time.DelayAsync(Interval, cancellationToken);
        }
    }

    // The work that a machine was doing when it was lost is running again, has failed, or is that of a stream.
    private static List<string> WaitingRepositories(StoreView view, BackupTarget target, DateTimeOffset now)
    {
        var units = BaseBackups.WithAllUnits(view)
            .Where(unit => view.Find<BackupRecord>(unit.Id) is { } record && Waits(unit, record));
        return [.. units.Select(unit => unit.Repository).Distinct()];

        bool Waits(BackupUnit unit, BackupRecord record) => unit.Mode == BackupMode.Base
            || record.IsRunning
            || record.Error.Length > 0
            || BackupHealth.IsCheckPending(view, record, target.Settings, now);
    }

    // Returns whether the repository has no abandoned lock.
    private async Task<bool> ClearAsync(
        BackupTarget target, string name, LostMachines lost, CancellationToken cancellationToken)
    {
        try
        {
            var locks = repositories.Open(target, name).Locks;
            var listed = await locks.ListAsync(cancellationToken);

            // A later leader may have begun a prune, which only a read through the quorum shows.
            var health = BackupHealth.Of(await store.ReadAsync(cancellationToken), name);
            var abandoned = listed.Where(held => lost.IsAbandoned(held, health)).ToList();
            if (abandoned.Count == 0)
            {
                return true;
            }

            // The time is stored first, so that no leader prunes under an upload that has lost its lock.
            var now = time.GetUtcNow().ToTimestamp();
            await writes.UpdateAsync(target, name, record => record.Health.UnlockedAt = now, cancellationToken);
            await locks.RemoveAsync(abandoned, cancellationToken);
            var removed = abandoned.Except(await locks.ListAsync(cancellationToken)).ToList();
            if (removed.Count > 0)
            {
                LogRemoved(string.Join(", ", removed.Select(held => held.MachineName).Distinct()), name);
            }

            return removed.Count == abandoned.Distinct().Count();
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            // The backup reports a target that keeps failing.
            LogFailed(name, e.Message);
            return e is ResticException { Error: ResticError.NoRepository };
        }
    }

    [LoggerMessage(5611, LogLevel.Information, "removed the locks of lost node {Nodes} from repository {Repository}")]
    private partial void LogRemoved(string nodes, string repository);

    [LoggerMessage(5612, LogLevel.Debug, "cannot check the locks of repository {Repository}: {Reason}")]
    private partial void LogFailed(string repository, string reason);
}

using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>
/// Removes the shared locks of DOWN nodes from under running backups (BAK-23). restic keeps another machine's lock for
/// 30 minutes, and no snapshot can be completed beside it.
/// </summary>
internal sealed partial class AbandonedLockLoop(
    ISwarmStore store,
    TargetRepositories repositories,
    BackupWrites writes,
    TimeProvider time,
    ILogger<AbandonedLockLoop> logger) : ILeaderLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly ILogger _logger = logger;

    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        while (true)
        {
            await time.DelayAsync(Interval, cancellationToken);
            var view = store.Current;
            if (OffsiteBackupLoop.TargetIn(view) is not { } target || AbandonedLocks.DownHosts(view).Count == 0)
            {
                continue;
            }

            foreach (var name in AbandonedLocks.BusyRepositories(view))
            {
                await ClearAsync(target, name, cancellationToken);
            }
        }
    }

    // restic removes either all locks or the stale ones. A backup that waits for its completion holds none.
    private async Task ClearAsync(BackupTarget target, string name, CancellationToken cancellationToken)
    {
        try
        {
            var repository = repositories.Open(target, name);
            var locks = await repository.ListLocksAsync(cancellationToken);
            if (AbandonedLocks.AreAll(locks, store.Current))
            {
                // The time is stored first, so that no leader prunes under an upload that has lost its lock.
                var now = time.GetUtcNow().ToTimestamp();
                await writes.UpdateAsync(target, name, record => record.Health.UnlockedAt = now, cancellationToken);
                await repository.RemoveAllLocksAsync(cancellationToken);
                LogRemoved(string.Join(", ", locks.Select(held => held.Hostname).Distinct()), name);
            }
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            // A lock can vanish while it is read. The backup reports a target that keeps failing.
            LogFailed(name, e.Message);
        }
    }

    [LoggerMessage(5611, LogLevel.Information, "removed the locks of DOWN node {Nodes} from repository {Repository}")]
    private partial void LogRemoved(string nodes, string repository);

    [LoggerMessage(5612, LogLevel.Debug, "cannot check the locks of repository {Repository}: {Reason}")]
    private partial void LogFailed(string repository, string reason);
}

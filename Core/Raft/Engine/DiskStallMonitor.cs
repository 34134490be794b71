using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Raft.FailureDetection;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Transport;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Withdraws a member from elections and replication while its disk hangs, so that the others treat it like a stopped
/// process. Heartbeats and pre-votes need no disk: a leader would never be replaced, and any member would grant
/// pre-votes and then keep the candidate waiting for a vote that it cannot store.
/// </summary>
internal sealed partial class DiskStallMonitor(
    JournaledLog log, RaftCluster cluster, RaftListener listener, string probeFile, ILogger logger)
{
    // Longer than the pauses of a disk that has much to do.
    private static readonly TimeSpan FixedTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    // A busy processor or a slow link is no reason to wait longer for the disk.
    private readonly AdaptiveTimeout _diskTimeout = new(TimeProvider.System) { LearnsFromPauses = false };

    /// <summary>The timeout for other members, which learns from the stalls too. Null if timeouts are fixed.</summary>
    public AdaptiveTimeout? PeerTimeout { get; init; }

    /// <summary>Whether this member serves as the leader.</summary>
    public required Func<bool> IsLeader { get; init; }

    private long Term => ((IPersistentState)log).Term;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period);
        var probedTerm = Term;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            // Reading its clock lets it forget old stalls.
            _ = _diskTimeout.Now;
            await WatchAsync(log.FlushQueuedAsync(cancellationToken), cancellationToken);

            // The engine's write of a term or a vote cannot be observed, so one like it is made.
            if (Term != probedTerm)
            {
                probedTerm = Term;
                await WatchAsync(log.RunOnDiskThreadAsync(WriteProbe), cancellationToken);
            }
        }
    }

    private async Task WatchAsync(Task write, CancellationToken cancellationToken)
    {
        // Counted in periods, so that a pause of this process is not blamed on the disk.
        var stall = TimeSpan.Zero;
        while (!await CompletesInPeriodAsync(write, cancellationToken))
        {
            stall += Period;
            if (Describe(stall).RequiresWithdrawal(PeerTimeout is null ? FixedTimeout : _diskTimeout.Value))
            {
                LogWithdrawal(stall);
                stall += await WithdrawUntilAsync(write, cancellationToken);
                LogResumed(stall.TotalSeconds);
            }
        }

        _diskTimeout.Observe(stall);
        PeerTimeout?.Observe(stall);
        await write;
    }

    private DiskStall Describe(TimeSpan duration)
    {
        var others = cluster.Members.Where(member => member.IsRemote).ToList();
        return new DiskStall
        {
            Duration = duration,
            IsLeader = IsLeader(),
            CommitDelay = log.DiskDelay,
            OtherMembers = others.Count,
            ReachableMembers = others.Count(
                member => member.Status != DotNext.Net.Cluster.ClusterMemberStatus.Unavailable),
        };
    }

    private async Task<TimeSpan> WithdrawUntilAsync(Task write, CancellationToken cancellationToken)
    {
        var duration = TimeSpan.Zero;
        Task standby = Task.CompletedTask;
        listener.RefuseConnections();
        try
        {
            do
            {
                // The engine waits for a request that is stuck on the disk, and gives up if its role changes meanwhile.
                if (standby.IsCompleted)
                {
                    standby = cluster.EnableStandbyModeAsync(cancellationToken).AsTask();
                }

                duration += Period;
            }
            while (!await CompletesInPeriodAsync(write, cancellationToken));
        }
        finally
        {
            listener.AcceptConnections();
        }

        await standby;
        await cluster.RevertToNormalModeAsync(cancellationToken);
        return duration;
    }

    private static async Task<bool> CompletesInPeriodAsync(Task write, CancellationToken cancellationToken)
    {
        await write.WaitAsync(Period, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return write.IsCompleted;
    }

    private void WriteProbe()
    {
        try
        {
            using var file = File.OpenHandle(
                probeFile, FileMode.OpenOrCreate, FileAccess.Write, options: FileOptions.WriteThrough);
            RandomAccess.Write(file, [0], 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A disk that refuses does not hang. The journal and the engine report their own failures.
        }
    }

    private void LogWithdrawal(TimeSpan stall)
    {
        if (IsLeader())
        {
            LogGaveUpLeadership(stall.TotalSeconds);
        }

        LogWithdrawn(stall.TotalSeconds);
    }

    [LoggerMessage(2012, LogLevel.Warning, "disk writes stalled for {Seconds:F1} s; gave up Raft leadership")]
    private partial void LogGaveUpLeadership(double seconds);

    [LoggerMessage(2014, LogLevel.Warning, "disk writes stalled for {Seconds:F1} s; not voting or replicating")]
    private partial void LogWithdrawn(double seconds);

    [LoggerMessage(2015, LogLevel.Information, "disk writes resumed after {Seconds:F1} s; voting and replicating")]
    private partial void LogResumed(double seconds);
}

using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using SwarmOrleans.Raft.Journaling;
using NotLeaderException = SwarmOrleans.Store.Log.NotLeaderException;

namespace SwarmOrleans.Raft.Engine;

/// <summary>Finds an index that covers everything committed before the call, on a leader that a majority still follows.</summary>
internal sealed class ReadIndex(RaftCluster cluster, JournaledLog log)
{
    /// <exception cref="NotLeaderException">This member does not lead, or has no quorum.</exception>
    public async Task<long> FindAsync(CancellationToken cancellationToken)
    {
        // Where the engine does not lead, or no longer, it asks whoever seems to, who need not prove anything: only a barrier within one leadership counts.
        var leading = cluster.LeadershipToken;
        var index = 0L;
        try
        {
            if (!leading.IsCancellationRequested)
            {
                // Only once an entry of its own term is committed does a leader know everything that was committed before it.
                await cluster.ApplyReadBarrierAsync(ReadBarrierType.Weak, cancellationToken);
                index = log.CommittedIndex;
                if (cluster.Members.Any(m => m.IsRemote))
                {
                    await ProveLeadershipAsync(cluster.ForceReplicationAsync, cancellationToken);
                }

                await log.WaitUntilAppliedAsync(index, cancellationToken);
            }
        }
        catch (Exception e) when (e is QuorumUnreachableException or DotNext.Net.Cluster.Consensus.Raft.NotLeaderException or TimeoutException
            or MemberUnavailableException)
        {
            throw new NotLeaderException("this member has no quorum", e);
        }

        return !leading.IsCancellationRequested && cluster.LeadershipToken == leading ? index : throw new NotLeaderException("this member is not the Raft leader");
    }

    /// <summary>Returns after a round of answers by a majority that began after the call.</summary>
    /// <param name="replicate">Returns after a round, which may have begun before.</param>
    /// <param name="cancellationToken">Nobody waits any more.</param>
    public static async Task ProveLeadershipAsync(Func<CancellationToken, ValueTask> replicate, CancellationToken cancellationToken)
    {
        var round = replicate(cancellationToken).AsTask();
        if (round.IsCompleted)
        {
            // A round that begins in the same moment lets the call through at once. It has ended when a second call returns, however fast.
            await round;
            round = replicate(cancellationToken).AsTask();
        }

        await round;
    }
}

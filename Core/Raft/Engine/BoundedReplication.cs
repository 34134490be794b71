using System.Diagnostics;
using System.Net.Sockets;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using SwarmOrleans.Raft.Journaling;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Limits each replication request: the engine would send a follower's whole backlog, and restart it after every timeout. The response to a partial request or a
/// snapshot must not advance the commit index: with four or more members the engine takes the median of the responses so far, which is correct only if each covers
/// the whole round.
/// </summary>
/// <param name="inner">Sends a request and waits for the answer.</param>
/// <param name="bound">How much one request carries.</param>
/// <param name="late">Asks those that do not answer in time.</param>
/// <param name="goOn">Called when a part was taken in, or when the member lacks what comes before: the next request need not wait for a heartbeat.</param>
internal sealed class BoundedReplication<TResult>(
    ILogEntryConsumer<IRaftLogEntry, TResult> inner, RequestSizeLimit bound, SlowFollowerProbe late, Action goOn)
{
    // Supports the leader, and acknowledges nothing.
    private static TResult StillFollowing => (TResult)(object)new Result<ReplicationStatus>
    {
        Term = 0,
        Value = new ReplicationStatus { Result = HeartbeatResult.Replicated, LastIndex = 0 },
    };

    public async ValueTask<TResult> SendAsync(JournalEntry[] entries, bool isWhole, CancellationToken token)
    {
        if (await late.IsWithdrawnAsync(inner, token).ConfigureAwait(false))
        {
            return StillFollowing;
        }

        TResult result;
        var started = Stopwatch.GetTimestamp();
        var sending = SendAllAsync(entries, token);
        var asking = late.AskAsync(inner, sending, token);
        try
        {
            result = await sending.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (entries.Length > 1)
            {
                bound.Shrink();
            }

            // A member answers when its disk has the entries, or hangs up first. A leader whose followers' disks are slow at the same moment would take that
            // for the loss of its majority, and resign.
            if (e is not MemberUnavailableException lost
                || !IsTimeoutOrHangUp(lost.InnerException)
                || !(await asking.ConfigureAwait(false) ?? await late.AskAsync(lost.Member.EndPoint, token).ConfigureAwait(false)))
            {
                throw;
            }

            // What it lacks of them it will say when it is sent the next ones.
            return StillFollowing;
        }

        if (entries.Length > 0)
        {
            bound.Observe(entries.Sum(e => (long)e.Payload.Length), Stopwatch.GetElapsedTime(started));
        }

        // A new leader's first request begins after the entry of its own election, which nobody else has yet: the second one is what makes it lead.
        var isTaken = ((Result<ReplicationStatus>)(object)result!).Value.Result is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm;
        if (!isWhole || !isTaken)
        {
            goOn();
        }

        return isWhole ? result : NotCounted(result);
    }

    public async ValueTask<TResult> SendSnapshotAsync(ISnapshot snapshot, CancellationToken token)
    {
        if (await late.IsWithdrawnAsync(inner, token).ConfigureAwait(false))
        {
            return StillFollowing;
        }

        return NotCounted(await inner.ReadAsync<ISnapshot, ISnapshot[]>([snapshot], snapshot.Index, token).ConfigureAwait(false));
    }

    private static bool IsTimeoutOrHangUp(Exception? cause) => cause
        is OperationCanceledException
        or EndOfStreamException
        or IOException
        {
            InnerException: SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown },
        };

    private async Task<TResult> SendAllAsync(JournalEntry[] entries, CancellationToken token) =>
        await inner.ReadAsync<JournalEntry, JournalEntry[]>(entries, null, token).ConfigureAwait(false);

    private static TResult NotCounted(TResult result)
    {
        var status = (Result<ReplicationStatus>)(object)result!;
        if (status.Value.Result != HeartbeatResult.ReplicatedWithLeaderTerm)
        {
            return result;
        }

        return (TResult)(object)(status with { Value = status.Value with { Result = HeartbeatResult.Replicated } });
    }
}

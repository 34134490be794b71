using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using SwarmOrleans.Raft.Group;
using SwarmOrleans.Store.Log;
using NotLeaderException = SwarmOrleans.Store.Log.NotLeaderException;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Takes members into the group, lets them go and hands over the leadership: one change at a time. The engine lets a change take effect where it is
/// applied: the next one waits until every member that answers has applied the last, or two quick ones could make two majorities that share no member.
/// </summary>
internal sealed class MemberChanges(RaftCluster cluster, LeadershipTracker leadership, GroupClient peers, Func<long> appliedIndex)
{
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _one = new(1);

    public IReadOnlyList<LogMember> Members => [.. cluster.Members.Select(m => new LogMember(
        m.EndPoint.ToString()!, !m.IsRemote || m.Status != DotNext.Net.Cluster.ClusterMemberStatus.Unavailable))];

    public Task AddAsync(string address, CancellationToken cancellationToken)
    {
        var endPoint = IPEndPoint.Parse(address);
        return ChangeAsync(
            async token => IsMember(endPoint) || await cluster.AddMemberAsync(endPoint, token),
            $"manager {address} could not be reached or did not catch up",
            cancellationToken);
    }

    public Task RemoveAsync(string address, CancellationToken cancellationToken)
    {
        var endPoint = IPEndPoint.Parse(address);
        if (!IsMember(endPoint))
        {
            throw new MembershipChangeException($"{address} is not a member of the Raft group");
        }

        if (!GroupQuorum.CanLose(Members, address))
        {
            throw new MembershipChangeException(
                $"raft: member {address} cannot be removed, because removing it may result in loss of quorum: too few of the remaining managers are reachable");
        }

        return ChangeAsync(
            async token => !IsMember(endPoint) || await RemoveAndLookAgainAsync(endPoint, token),
            $"manager {address} could not be removed",
            cancellationToken);
    }

    /// <summary>Lets another member lead. Does nothing on a follower, or where no other answers.</summary>
    /// <returns>True when another leads.</returns>
    public async Task<bool> HandOverAsync(CancellationToken cancellationToken)
    {
        var led = leadership.State;
        if (!led.IsLeader || !Members.Any(m => m.IsReachable && m.Address != led.LeaderAddress))
        {
            return false;
        }

        // Whoever is in standby votes and follows, but does not stand for election: it would often win again.
        await cluster.EnableStandbyModeAsync(cancellationToken);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(HandOverTimeout);
        try
        {
            for (var state = leadership.State; ; state = await leadership.WaitForChangeAsync(state, timeout.Token))
            {
                if (state.LeaderAddress is { } leader && leader != led.LeaderAddress)
                {
                    return true;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            await cluster.RevertToNormalModeAsync(CancellationToken.None);
        }
    }

    private bool IsMember(EndPoint endPoint) => cluster.Members.Any(m => Equals(m.EndPoint, endPoint));

    private async Task ChangeAsync(Func<CancellationToken, Task<bool>> change, string failure, CancellationToken cancellationToken)
    {
        if (!leadership.State.IsLeader)
        {
            throw new NotLeaderException("this member is not the Raft leader");
        }

        await _one.WaitAsync(cancellationToken);
        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(ChangeTimeout);
            while (!await change(timeout.Token))
            {
                await Task.Delay(Pause, timeout.Token);
            }

            await Task.WhenAll(Members.Where(m => m.IsReachable).Select(m => SettleAsync(m.Address, appliedIndex(), cancellationToken)));
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MembershipChangeException(failure, e);
        }
        catch (DotNext.Net.Cluster.Consensus.Raft.NotLeaderException e)
        {
            throw new NotLeaderException("this member lost Raft leadership", e);
        }
        finally
        {
            _one.Release();
        }
    }

    // The engine answers when the change is committed, a moment before it is applied here.
    private async Task<bool> RemoveAndLookAgainAsync(EndPoint endPoint, CancellationToken cancellationToken)
    {
        await cluster.RemoveMemberAsync(endPoint, cancellationToken);
        return !IsMember(endPoint);
    }

    private async Task SettleAsync(string address, long index, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(SettleTimeout);
        try
        {
            while ((await peers.GetLeaderAsync(address, timeout.Token)).AppliedIndex < index)
            {
                await Task.Delay(Pause, timeout.Token);
            }
        }
        catch (Exception e) when (e is NotLeaderException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // It does not answer: it is no part of any majority now.
        }
    }
}

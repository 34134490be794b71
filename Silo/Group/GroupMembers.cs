using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Membership;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Group;

/// <summary>
/// Adds and removes Raft members on the leader, one at a time (MGR-5). A manager's row is created before its member and deleted after it, so that peers can always
/// be checked against it.
/// </summary>
/// <param name="store">The leader's replica.</param>
/// <param name="log">Its log.</param>
/// <param name="answers">Whether a manager answers at host:port.</param>
public sealed class GroupMembers(ISwarmStore store, IConsensusLog log, Func<string, CancellationToken, Task<bool>> answers)
{
    private readonly SemaphoreSlim _one = new(1);

    /// <summary>host:port of the members.</summary>
    public IReadOnlyList<LogMember> All => log.Members;

    /// <summary>Finds the manager that runs at host:port; null if none answers.</summary>
    public Func<string, CancellationToken, Task<ProbeManagerResponse?>>? ProbeManager { get; init; }

    /// <summary>host:port of the manager that is being added. The leader lists it as a member before the others have applied the change.</summary>
    public string? Joining { get; private set; }

    /// <summary>
    /// Makes a manager that has no log yet a member. What the node was a member as before, at whatever address, it is no longer; nor is who was at its
    /// address before.
    /// </summary>
    /// <param name="nodeId">The caller's node id, from its certificate.</param>
    /// <param name="address">Where others can dial it.</param>
    /// <param name="bootId">Its start: asked again, it is the same join.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="JoinRefusedException">The node may not join, or not like this.</exception>
    /// <exception cref="NotLeaderException">This manager does not lead.</exception>
    /// <exception cref="MembershipChangeException">The manager cannot be reached, did not catch up, or its old member cannot be removed now.</exception>
    public async Task<Manager> JoinAsync(string nodeId, string address, string bootId, CancellationToken cancellationToken)
    {
        if (!IPEndPoint.TryParse(address, out var endPoint) || endPoint.Port == 0 || endPoint.Address.Equals(IPAddress.Any))
        {
            throw new JoinRefusedException($"invalid address {address} in raft join request");
        }

        await _one.WaitAsync(cancellationToken);
        try
        {
            var term = Term();
            var view = await store.ReadAsync(cancellationToken);
            RequireManager(view, nodeId);
            if (view.Find<Manager>(nodeId) is { } known && known.Addr == address && known.BootId == bootId && IsMember(address))
            {
                return known;
            }

            await RefuseCloneAsync(view.Find<Manager>(nodeId), address, bootId, cancellationToken);
            if (!await answers(address, cancellationToken))
            {
                throw new MembershipChangeException($"{JoinAdvice.NotConnected}: {address}");
            }

            foreach (var gone in view.All<Manager>().Where(m => m.Id == nodeId || m.Addr == address).ToList())
            {
                await RemoveAsync(gone, new StoreTransaction(), term, cancellationToken);
            }

            return await AddAsync(new Manager { Id = nodeId, Addr = address, BootId = bootId, RaftId = RaftIds.Of(nodeId) }, term, cancellationToken);
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Lets a manager go; a node that is none is none afterwards too.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="also">Committed together with the removal of its row.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="NotLeaderException">This manager does not lead.</exception>
    /// <exception cref="MembershipChangeException">The rest would have no majority, or it did not come about in time.</exception>
    /// <returns>False when the state has changed meanwhile: decide again.</returns>
    public async Task<bool> LeaveAsync(string nodeId, StoreTransaction also, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            var term = Term();
            return store.Current.Find<Manager>(nodeId) is { } manager
                ? await RemoveAsync(manager, also, term, cancellationToken)
                : also.IsEmpty || (await store.CommitAsync(also.UnderTerm(term), cancellationToken)).IsCommitted;
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Lets go of members that no manager's row stands for: what a change that was interrupted has left.</summary>
    public async Task RemoveStrayAsync(CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            Term();
            var known = store.Current.All<Manager>().Select(m => m.Addr).ToHashSet();
            foreach (var member in log.Members.Where(m => !known.Contains(m.Address) && m.Address != log.Leadership.LeaderAddress).ToList())
            {
                await log.RemoveMemberAsync(member.Address, cancellationToken);
            }
        }
        finally
        {
            _one.Release();
        }
    }

    private static void RequireManager(StoreView view, string nodeId)
    {
        if (PeerRules.IsRemoved(view, nodeId) || view.Find<Node>(nodeId) is not { } node)
        {
            throw new JoinRefusedException($"node {nodeId} was removed from swarm");
        }

        if (node.Role != NodeRole.Manager)
        {
            throw new JoinRefusedException($"node {nodeId} is a worker: promote it first");
        }
    }

    // A manager that has moved may still listen at its previous address too.
    private async Task RefuseCloneAsync(
        Manager? known, string address, string bootId, CancellationToken cancellationToken)
    {
        if (known is null || known.Addr == address || ProbeManager is null)
        {
            return;
        }

        var running = await ProbeManager(known.Addr, cancellationToken);
        if (running is not null && running.NodeId == known.Id && running.BootId != bootId)
        {
            throw new JoinRefusedException($"this machine is a clone: manager {known.Id} is running at {known.Addr}");
        }
    }

    private bool IsMember(string address) => log.Members.Any(m => m.Address == address);

    private long Term() => store.Leadership is { IsLeader: true } leadership ? leadership.Term : throw new NotLeaderException("this manager is not the Raft leader");

    private async Task<bool> RemoveAsync(Manager manager, StoreTransaction also, long term, CancellationToken cancellationToken)
    {
        if (IsMember(manager.Addr))
        {
            await log.RemoveMemberAsync(manager.Addr, cancellationToken);
        }

        // The row may have got a newer silo's address meanwhile.
        also.Remove<Manager>(manager.Id);
        SiloRows.Bury(store.Current, manager.Id, also);
        return (await store.CommitAsync(also.UnderTerm(term), cancellationToken)).IsCommitted;
    }

    private async Task<Manager> AddAsync(Manager row, long term, CancellationToken cancellationToken)
    {
        if (!(await store.CommitAsync(new StoreTransaction().Create(row).UnderTerm(term), cancellationToken)).IsCommitted)
        {
            throw new MembershipChangeException($"cannot store the record of manager {row.Id}; retry");
        }

        try
        {
            Joining = row.Addr;
            await log.AddMemberAsync(new LogMember(row.Addr), cancellationToken);
            return row;
        }
        catch (MembershipChangeException)
        {
            await store.CommitAsync(new StoreTransaction().Remove<Manager>(row.Id).UnderTerm(term), CancellationToken.None);
            throw;
        }
        finally
        {
            Joining = null;
        }
    }
}

/// <summary>A node may not become a member of the group of managers, or not like this. Trying again does not help.</summary>
public sealed class JoinRefusedException(string message) : Exception(message);

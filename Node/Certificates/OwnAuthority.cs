using SwarmOrleans.Contracts;
using SwarmOrleans.Raft;
using SwarmOrleans.Security;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Daemon.Certificates;

/// <summary>Finds the CA in a manager's own copy of the cluster's state. It needs neither peers nor quorum.</summary>
internal sealed class OwnAuthority(StateDirectory state, string nodeId)
{
    /// <summary>Set once a manager may have the log open. Its replica is read from then on.</summary>
    public ManagerSupervisor? Supervisor { get; set; }

    /// <exception cref="InvalidDataException">There is none that this node may use; the message says why.</exception>
    public async Task<NodeAuthority> FindAsync(CancellationToken cancellationToken)
    {
        if (Supervisor is null)
        {
            return await ReadLogAsync(cancellationToken);
        }

        if (Supervisor.Replica is not { } replica)
        {
            throw new InvalidDataException("it is still starting; restart swarmd");
        }

        return Of(replica.Current, nodeId);
    }

    /// <summary>
    /// A manager that was removed while it was off does not know that. The others refuse it whatever its certificate.
    /// </summary>
    internal static NodeAuthority Of(StoreView view, string nodeId)
    {
        if (view.Cluster is not { } cluster)
        {
            throw new InvalidDataException("its Raft log does not contain the cluster yet");
        }

        if (view.Find<Node>(nodeId) is not { Role: NodeRole.Manager })
        {
            throw new InvalidDataException("it was demoted or removed");
        }

        var authority = NodeAuthority.Of(cluster);
        if (!authority.CanSign)
        {
            throw new InvalidDataException("an external CA signs this cluster's certificates");
        }

        return authority;
    }

    private async Task<NodeAuthority> ReadLogAsync(CancellationToken cancellationToken)
    {
        if (state.LoadKeyring() is not var (keys, current))
        {
            throw new InvalidDataException("it has no Raft log");
        }

        try
        {
            var log = StoppedLog.Open(state.RaftDirectory);
            await using var store = await log.LoadSnapshotAsync(new Keyring(keys, current), cancellationToken);
            foreach (var entry in log.Entries)
            {
                store.Apply(entry.Index, entry.Term, new(entry.Payload));
            }

            return Of(store.Current, nodeId);
        }
        catch (Exception e) when (e is LogCorruptException or UnknownKeyException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
}

using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>
/// The open connections of other nodes. Those of a removed node end as soon as this replica knows of the removal, whatever runs on them; those between
/// managers also when the other is no manager any more.
/// </summary>
public sealed class PeerConnections(ISwarmStore store)
{
    private readonly ConcurrentDictionary<Peer, byte> _open = new();

    /// <summary>The ID of this manager's Raft group; empty while it is unknown.</summary>
    public Func<string> GroupId { get; init; } = () => "";

    /// <summary>Whether a Raft connection with that TLS server name is of another group.</summary>
    public Func<string, bool> IsForeign { get; init; } = _ => false;

    internal PeerVersions Versions { get; init; } = new();

    /// <summary>Null when the node may speak as the manager at <paramref name="address"/>, else why not.</summary>
    public string? Refuse(string nodeId, string? address) =>
        PeerRules.Refuse(store.Current, store.Leadership, nodeId, address) ?? Versions.Refuse(store.Current, nodeId);

    /// <summary>Keeps an eye on a connection until the result is disposed.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="nodeId">Whose certificate it shows.</param>
    /// <param name="isManagers">It carries Raft or Orleans, which only managers speak.</param>
    /// <param name="address">host:port of the member that it speaks for; null when it does not say.</param>
    public IDisposable Track(ConnectionContext connection, string nodeId, bool isManagers, string? address = null)
    {
        var peer = new Peer(this, connection, nodeId, isManagers, address);
        _open[peer] = 0;
        return peer;
    }

    /// <summary>Ends connections as nodes are removed and managers go, until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        LoopGroup.RunAsync(cancellationToken, FollowChangesAsync, FollowLeadersAsync);

    private Task FollowChangesAsync(CancellationToken cancellationToken) => store.FollowAsync(
        _ => Check(),
        batch =>
        {
            if (batch.Changes.Any(IsOfInterest))
            {
                Check();
            }
        },
        cancellationToken,
        ObjectKind.Node, ObjectKind.Manager);

    // Without a leader much is let through that is not else.
    private async Task FollowLeadersAsync(CancellationToken cancellationToken)
    {
        for (var seen = store.Leadership; ; seen = await store.WaitForLeadershipChangeAsync(seen, cancellationToken))
        {
            Check();
        }
    }

    private static bool IsOfInterest(StoreChange change) => change.Kind switch
    {
        ObjectKind.Node => change.New is null,
        ObjectKind.Manager => (change.New as Manager)?.Addr != (change.Old as Manager)?.Addr,
        _ => false,
    };

    private void Check()
    {
        foreach (var peer in _open.Keys)
        {
            var reason = peer.IsManagers
                ? Refuse(peer.NodeId, peer.Address)
                : PeerRules.IsRemoved(store.Current, peer.NodeId) ? $"node {peer.NodeId} was removed from swarm" : null;
            if (reason is not null)
            {
                peer.Connection.Abort(new ConnectionAbortedException(reason));
            }
        }
    }

    private sealed class Peer(PeerConnections all, ConnectionContext connection, string nodeId, bool isManagers, string? address) : IDisposable
    {
        public ConnectionContext Connection => connection;

        public string NodeId => nodeId;

        public bool IsManagers => isManagers;

        public string? Address => address;

        public void Dispose() => all._open.TryRemove(this, out _);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Group;

/// <summary>Authorizes Raft and Orleans connections: a manager certificate is necessary but not sufficient.</summary>
public static class PeerRules
{
    /// <summary>Null when the node may speak as the manager at <paramref name="address"/>, else why not.</summary>
    /// <param name="view">This manager's replica.</param>
    /// <param name="leadership">What it knows about the leader.</param>
    /// <param name="nodeId">Node id in the peer's certificate.</param>
    /// <param name="address">host:port that it speaks for; null when any of its own will do.</param>
    public static string? Refuse(StoreView view, LeadershipState leadership, string nodeId, string? address)
    {
        if (IsRemoved(view, nodeId))
        {
            return Removal(nodeId);
        }

        // A replica that follows no leader, or has just begun to, may be old and not know its new peers. Raft decides then, or they might never find a
        // majority again.
        if (!leadership.IsLeader && (leadership.LeaderAddress is null || leadership.LeaderAddress == address))
        {
            return null;
        }

        return view.Find<Manager>(nodeId) is { } manager && (address is null || manager.Addr == address)
            ? null
            : $"node {nodeId} is not the manager at {address ?? "any address"}";
    }

    /// <summary>The refusal of a removed node. Agents look for its words.</summary>
    public static string Removal(string nodeId) => $"node {nodeId} was removed from swarm";

    /// <summary>True when the node was removed: its certificate is good for nothing, whoever issued it.</summary>
    public static bool IsRemoved(StoreView view, string nodeId)
    {
        return view.Cluster?.BlacklistedCertificates.ContainsKey(nodeId) == true;
    }
}

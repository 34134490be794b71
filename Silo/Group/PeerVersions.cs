using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>
/// Keeps a manager that is too old out of Raft and Orleans. After all daemons of an older swarm were stopped for an
/// upgrade, the stored description of each manager is too old. Such a manager is let in once it has exchanged a group
/// report, which no version before 0.6.0 does.
/// </summary>
internal sealed class PeerVersions
{
    // Node IDs from managers' certificates, so the swarm's size bounds it.
    private readonly ConcurrentDictionary<string, byte> _upgraded = new();

    public void NoteReport(string nodeId) => _upgraded[nodeId] = 0;

    /// <summary>Null if the node's version is no obstacle.</summary>
    public string? Refuse(StoreView view, string nodeId)
    {
        var isTooOld = !_upgraded.ContainsKey(nodeId) && ProtocolLevels.IsTooOld(view.Find<Node>(nodeId)?.Description);
        return isTooOld ? $"node {nodeId} runs {OldVersions.Daemon}" : null;
    }
}

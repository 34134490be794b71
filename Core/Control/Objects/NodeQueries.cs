using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>What a view says about a node. Pure.</summary>
public static class NodeQueries
{
    /// <summary>Its host name, or else its ID.</summary>
    public static string NodeName(this StoreView view, string nodeId) => view.Find<Node>(nodeId)?.DisplayName() ?? nodeId;

    /// <summary>Whether it is READY.</summary>
    public static bool IsConnected(this StoreView view, string nodeId) => view.Find<Node>(nodeId)?.Status?.State == NodeStatus.Types.State.Ready;
}

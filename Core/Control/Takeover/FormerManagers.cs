using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Takeover;

/// <summary>Connects the tasks of a member engine to the Docker API of the manager on its machine.</summary>
public static class FormerManagers
{
    /// <summary>The engine's node with the socket that a registering manager offers; null if nothing changes.</summary>
    public static Node? Link(StoreView view, Node manager)
    {
        if (manager is not { Role: NodeRole.Manager, Description.MemberEngine: { ApiSocket.Length: > 0 } offer }
            || view.Find<Node>(offer.NodeId) is not { Description.IsEngine: true } engine || engine.FormerManager?.ApiSocket == offer.ApiSocket)
        {
            return null;
        }

        var stale = view.Tasks.OfNode(engine.Id).Where(t => t.IsWanted() && !t.HasEnded() && t.Spec?.Container?.SwarmSocket == true);
        return new Node(engine) { FormerManager = new FormerManager { ApiSocket = offer.ApiSocket, StaleTaskIds = { stale.Select(t => t.Id) } } };
    }

    /// <summary>The engine's node without the socket of an agent that is being removed; null if nothing changes.</summary>
    internal static Node? Unlink(StoreView view, Node agent) =>
        agent.EngineNodeId() is { } id && view.Find<Node>(id) is { FormerManager.ApiSocket.Length: > 0 } engine
            && !view.Nodes.WithRole(NodeRole.Manager).Any(n => n.Id != agent.Id && n.EngineNodeId() == id)
            ? new Node(engine) { FormerManager = new FormerManager() }
            : null;

    /// <summary>The task as its node is told to run it.</summary>
    public static SwarmTask WithApiSocket(StoreView view, SwarmTask task)
    {
        if (task.Spec?.Container?.SwarmSocket != true || view.Find<Node>(task.NodeId)?.FormerManager is not { ApiSocket: { Length: > 0 } socket })
        {
            return task;
        }

        var redirected = task.Clone();
        foreach (var mount in redirected.Spec.Container.Mounts.Where(DockerSocketMount.Matches))
        {
            mount.Source = socket;
        }

        return redirected;
    }
}

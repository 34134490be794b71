using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Ranks managers uniquely by node age. A joining manager ranks after the existing ones, also when several join at once.</summary>
internal static class ManagerRanks
{
    /// <summary>The place of a manager, from 0; after all others if its node is not known yet.</summary>
    public static int Of(StoreView view, string nodeId)
    {
        var own = view.Find<Node>(nodeId);
        return view.All<Node>().Count(n => n.Id != nodeId && n.Spec.DesiredRole == NodeRole.Manager && (own is null || IsOlder(n, own)));
    }

    private static bool IsOlder(Node node, Node than) =>
        (node.Meta.CreatedAt.ToDateTimeOffset(), node.Id).CompareTo((than.Meta.CreatedAt.ToDateTimeOffset(), than.Id)) < 0;
}

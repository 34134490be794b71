using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Chooses the node that receives a server's WAL. Pure.</summary>
public static class WalReceivers
{
    private const int MaxCandidates = 5;
    private const int MaxSpoolsOfStream = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>Whether its receiver is missing or DOWN (BAK-101), fails for ten minutes, or may improve.</summary>
    public static bool IsChoiceDue(StoreView view, WalStream row, SwarmTask task, DateTimeOffset now) =>
        row.OpenChain() is not { } chain
        || chain.NodeId == task.NodeId
        || view.Find<Node>(chain.NodeId) is not { Retirement: null } node
        || TaskFacts.IsDown(node)
        || (row.State == WalStream.Types.State.Disconnected && now - row.BehindSince?.ToDateTimeOffset() >= Patience);

    /// <summary>
    /// The nodes to try in turn, each with what rules it out. The present receiver comes first, and the server's own
    /// node last. Managers precede workers, because they hold every secret anyway. A node that is still joining is
    /// left out.
    /// </summary>
    public static List<(Node Node, string? Obstacle)> CandidatesOf(StoreView view, WalStream row, SwarmTask task)
    {
        var presentId = row.OpenChain()?.NodeId;
        var loads = view.All<WalStream>().ToLookup(other => other.OpenChain()?.NodeId);
        var others = view.All<Node>()
            .Where(node => node.Id != task.NodeId && node.Description is not null)
            .Select(node => (Node: node, Obstacle: ObstacleOf(node)))
            .OrderBy(candidate => candidate.Obstacle is not null)
            .ThenBy(candidate => candidate.Node.Id != presentId)
            .ThenBy(candidate => candidate.Node.Role != NodeRole.Manager)
            .ThenBy(candidate => loads[candidate.Node.Id].Count())
            .ThenBy(candidate => candidate.Node.DisplayName(), StringComparer.Ordinal);
        var own = view.Find<Node>(task.NodeId) ?? new Node { Id = task.NodeId };
        return [.. others.Take(MaxCandidates), (own, ObstacleOf(own))];

        string? ObstacleOf(Node node)
        {
            var isInUse = node.Id == presentId || node.Id == task.NodeId;
            if (!view.IsConnected(node.Id) || node.Retirement is not null || !(isInUse || TaskFacts.IsOpen(node)))
            {
                return "is not READY, or not active";
            }

            if (ArchitectureOf(node) != row.Server?.Architecture)
            {
                return "has another architecture";
            }

            var waiting = row.Chains.Count(chain => chain.HasEnded && chain.NodeId == node.Id);
            return waiting >= MaxSpoolsOfStream ? "has earlier WAL to upload" : WalSources.ObstacleOn(node);
        }
    }

    internal static string ArchitectureOf(Node? node) => NodePlatform.Of(node)?.Architecture ?? "";
}

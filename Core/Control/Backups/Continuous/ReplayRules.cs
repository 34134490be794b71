using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Where a point in time can be replayed, and what a replay leaves out. Pure.</summary>
public static class ReplayRules
{
    /// <summary>The streams of a volume or bind mount.</summary>
    public static List<WalStream> StreamsOf(StoreView view, string volume) =>
        [.. view.All<WalStream>().Where(row => row.Volume == volume).OrderBy(row => row.Id, StringComparer.Ordinal)];

    /// <summary>Why a node cannot replay a point; null if it can.</summary>
    public static string? ObstacleOn(StoreView view, string nodeId, BackupSnapshot point)
    {
        var node = view.Find<Node>(nodeId);
        if (!node.RunsSwarmd())
        {
            return $"node {view.NodeName(nodeId)} does not run swarmd, so it cannot replay WAL";
        }

        var needed = point.Wal.Server.Architecture;
        return WalReceivers.ArchitectureOf(node) == needed
            ? null
            : $"its WAL needs the architecture {needed}, and {view.NodeName(nodeId)} has another; choose another node";
    }

    /// <summary>What a replay does not bring back.</summary>
    internal static IEnumerable<string> OmissionsOf(PostgresServer? server, BackupSnapshot? first)
    {
        if (server?.UnloggedTables.Count > 0)
        {
            yield return $"unlogged tables return empty from WAL: {string.Join(", ", server.UnloggedTables)}";
        }

        if (first?.Contents?.FilesBytes > 0)
        {
            yield return $"the files outside its data directory return as of {first.Time.ToDateTimeOffset():u}";
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Merges the node reports that the managers have collected.</summary>
public static class NodeReports
{
    /// <summary>Returns one report for each READY node, with hostnames filled in. Removes the node reports from <paramref name="managers"/>.</summary>
    public static IReadOnlyList<NodeExamination> Of(StoreView view, IReadOnlyList<Examination> managers)
    {
        var received = new Dictionary<string, NodeExamination>();
        foreach (var report in managers.SelectMany(m => m.Nodes))
        {
            // A node that switched managers during the check is reported by both.
            if (!received.TryGetValue(report.NodeId, out var known) || known.Outcome != Outcome.Examined)
            {
                received[report.NodeId] = report;
            }
        }

        foreach (var manager in managers)
        {
            manager.Nodes.Clear();
        }

        var all = new List<NodeExamination>();
        foreach (var node in view.All<Node>().Where(n => n.Status?.State == NodeStatus.Types.State.Ready).OrderBy(n => n.Id, StringComparer.Ordinal))
        {
            var report = received.GetValueOrDefault(node.Id) ?? new NodeExamination { NodeId = node.Id, Outcome = Outcome.NotAsked };
            report.Hostname = HostnameOf(view, node.Id);

            // A manager of 0.6.0 reports a stock engine as an older version.
            report.Outcome = report.Outcome == Outcome.OlderVersion ? Outcome.Engine : report.Outcome;
            foreach (var path in report.Managers.Concat(report.Links))
            {
                path.Hostname = HostnameOf(view, path.NodeId);
            }

            all.Add(report);
        }

        return all;
    }

    private static string HostnameOf(StoreView view, string nodeId) => view.Find<Node>(nodeId)?.Description?.Hostname ?? "";
}

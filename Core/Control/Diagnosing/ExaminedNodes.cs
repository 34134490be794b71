using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control;

/// <summary>Brings together what the managers have heard of their nodes.</summary>
public static class ExaminedNodes
{
    /// <summary>One examination of each node that is not DOWN, with the names of nodes. Takes those of the managers.</summary>
    public static IReadOnlyList<NodeExamination> Of(StoreView view, IReadOnlyList<Examination> managers)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(managers);
        var heard = new Dictionary<string, NodeExamination>();
        foreach (var examination in managers.SelectMany(m => m.Nodes))
        {
            // One that has turned to another manager meanwhile was asked by both.
            if (!heard.TryGetValue(examination.NodeId, out var known) || known.Outcome != Outcome.Examined)
            {
                heard[examination.NodeId] = examination;
            }
        }

        foreach (var manager in managers)
        {
            manager.Nodes.Clear();
        }

        var all = new List<NodeExamination>();
        foreach (var node in view.All<Node>().Where(n => n.Status?.State == NodeStatus.Types.State.Ready).OrderBy(n => n.Id, StringComparer.Ordinal))
        {
            var examination = heard.GetValueOrDefault(node.Id) ?? new NodeExamination { NodeId = node.Id, Outcome = Outcome.NotAsked };
            examination.Hostname = HostnameOf(view, node.Id);
            examination.Outcome = examination.Outcome == Outcome.OlderVersion && node.Description?.IsEngine == true ? Outcome.Engine : examination.Outcome;
            foreach (var way in examination.Managers.Concat(examination.Links))
            {
                way.Hostname = HostnameOf(view, way.NodeId);
            }

            all.Add(examination);
        }

        return all;
    }

    private static string HostnameOf(StoreView view, string nodeId) => view.Find<Node>(nodeId)?.Description?.Hostname ?? "";
}

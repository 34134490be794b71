using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Swarm;

/// <summary>The swarm overview. It counts tasks; what is wrong is for the list of problems to say.</summary>
public sealed class Overview
{
    // Above this many nodes, tasks are shown only as a bar.
    private const int MaxNamed = 60;

    public required IReadOnlyList<NodeSummary> Nodes { get; init; }

    public required IReadOnlyList<ServiceSummary> Services { get; init; }

    public required Tally Tasks { get; init; }

    /// <summary>Whether nodes have room to name the services that they run.</summary>
    public bool NamesServices => Nodes.Count <= MaxNamed;

    /// <summary>Makes one.</summary>
    /// <param name="view">The replica.</param>
    /// <param name="leader">host:port of the leader; null while there is none.</param>
    public static Overview Of(StoreView view, string? leader)
    {
        var nodes = view.All<Node>().Select(n => new NodeSummary(n, view.Find<Manager>(n.Id), leader)).ToDictionary(n => n.Node.Id);
        var services = new List<ServiceSummary>();
        var all = new Tally();
        foreach (var service in view.All<Service>())
        {
            var tasks = view.Tasks.OfService(service.Id);
            var glance = ServiceSummary.Of(service, view);
            services.Add(glance);
            foreach (var task in tasks)
            {
                var condition = TaskConditions.Of(task, view);
                all.Add(condition);
                if (condition != TaskCondition.Past && nodes.TryGetValue(task.NodeId, out var node))
                {
                    node.Add(glance, condition);
                }
            }
        }

        services.Sort((a, b) => string.CompareOrdinal(a.Name, b.Name));

        // Among hundreds of nodes, those that are down must be near the top. node-2 comes before node-10.
        var sorted = nodes.Values.OrderByDescending(n => n.IsManager).ThenByDescending(n => n.IsDown)
            .ThenBy(n => n.Name.AsSpan().TrimEnd("0123456789").ToString(), StringComparer.Ordinal).ThenBy(n => n.Name.Length).ThenBy(n => n.Name, StringComparer.Ordinal).ToList();
        return new Overview { Nodes = sorted, Services = services, Tasks = all };
    }
}

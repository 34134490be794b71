using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Swarm;

/// <summary>The swarm overview, computed in one pass over the tasks.</summary>
public sealed class Overview
{
    // Maximum number of problems shown.
    private const int MaxAlerts = 5;

    // Above this many nodes, tasks are shown only as a bar.
    private const int MaxNamed = 60;

    public required IReadOnlyList<NodeSummary> Nodes { get; init; }

    public required IReadOnlyList<ServiceSummary> Services { get; init; }

    public required IReadOnlyList<Alert> Alerts { get; init; }

    public required Tally Tasks { get; init; }

    /// <summary>Whether nodes have room to name the services that they run.</summary>
    public bool NamesServices => Nodes.Count <= MaxNamed;

    /// <summary>Makes one.</summary>
    /// <param name="view">The replica.</param>
    /// <param name="leader">host:port of the leader; null while there is none.</param>
    /// <param name="now">The time.</param>
    public static Overview Of(StoreView view, string? leader, DateTimeOffset now)
    {
        var nodes = view.All<Node>().Select(n => new NodeSummary(n, view.Find<Manager>(n.Id), leader)).ToDictionary(n => n.Node.Id);
        var services = new List<ServiceSummary>();
        var all = new Tally();
        foreach (var service in view.All<Service>())
        {
            var tasks = view.Tasks.OfService(service.Id);
            var glance = new ServiceSummary(service, ServiceStatuses.Of(service.Id, service, tasks));
            services.Add(glance);
            foreach (var task in tasks)
            {
                var condition = TaskConditions.Of(task);
                glance.Tasks.Add(condition);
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
        return new Overview { Nodes = sorted, Services = services, Tasks = all, Alerts = [.. AlertsOf(view, leader, sorted, services, now).Take(MaxAlerts)] };
    }

    private static IEnumerable<Alert> AlertsOf(StoreView view, string? leader, List<NodeSummary> nodes, List<ServiceSummary> services, DateTimeOffset now)
    {
        if (leader is null)
        {
            yield return new Alert("", "The managers have no leader", "Data may be stale, and changes are not possible until a quorum of managers is online.");
        }

        foreach (var node in nodes)
        {
            if (node.IsDown)
            {
                yield return new Alert($"/nodes/{node.Node.Id}", $"Node {node.Name} is down", node.Node.Status.Message);
            }
            else if (node.Manager is { Problem.Length: > 0 } manager)
            {
                yield return new Alert($"/nodes/{node.Node.Id}", $"Manager {node.Name} is impaired", manager.Problem);
            }
        }

        var input = new Lazy<ExplainInput>(() => Explanations.InputOf(view, now));
        foreach (var service in services.Where(s => s.NeedsAttention))
        {
            yield return new Alert(
                $"/services/{service.Service.Id}", $"{service.Name}: {service.Running} of {service.Desired} running", ServiceExplainer.Explain(service.Service, input.Value).Summary);
        }
    }
}

/// <summary>A problem that needs an operator's attention.</summary>
/// <param name="Link">Where there is more about it; empty for nowhere.</param>
/// <param name="What">In a few words.</param>
/// <param name="Why">In a sentence.</param>
public sealed record Alert(string Link, string What, string Why);

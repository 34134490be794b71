using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Condition = SwarmOrleans.Contracts.ServiceDependency.Types.Condition;
using Kind = SwarmOrleans.Contracts.FailureCost.Types.Kind;
using Outcome = SwarmOrleans.Contracts.FailureCost.Types.Outcome;

namespace SwarmOrleans.Control.Nodes;

/// <summary>What becomes of the routes and published ports when some services fail with their machine. Pure.</summary>
internal static class SiteFailures
{
    public static IEnumerable<FailureCost> Of(StoreView view, MachineDeath death, List<FailureCost> services)
    {
        var costs = new List<FailureCost>();
        foreach (var service in view.All<Service>().Where(service => !service.PendingDelete && !service.IsStopped()))
        {
            foreach (var (host, name) in SitesOf(service))
            {
                var own = CostOf(view, service, name, services);
                var isUnreachable = death.OwnHosts.Contains(host) && own?.Outcome != Outcome.Down;
                costs.AddRange(isUnreachable ? [Unreachable(name)] : own is null ? [] : [own]);
            }
        }

        return costs.OrderBy(cost => cost.Name, StringComparer.Ordinal);
    }

    // A service without routes is a site by its published ports.
    private static IEnumerable<(string Host, string Name)> SitesOf(Service service)
    {
        if (service.Spec.Routes.Count > 0)
        {
            return service.Spec.Routes.Select(route => (route.Host, route.Host + route.Path)).Distinct();
        }

        var ports = (service.Endpoint?.Ports ?? []).Where(port => port.PublishedPort > 0);
        return ports.Select(port => ("", $"port {port.PublishedPort}")).Distinct();
    }

    private static FailureCost Unreachable(string site) => new()
    {
        Kind = Kind.Site,
        Name = site,
        Outcome = Outcome.Down,
        Text = $"{site} goes down, because its DNS records lead only to this machine",
        Prevention = "point them at a load balancer or a floating IP address",
    };

    // Null if it stays up.
    private static FailureCost? CostOf(StoreView view, Service service, string site, List<FailureCost> services)
    {
        var needed = NeededBy(view, service);
        var worst = services.Where(cost => needed.Contains(cost.Name)).MaxBy(cost => cost.Outcome);
        var doubtful = services.Find(cost => cost.Outcome > Outcome.MayFail && MayBeNeeded(cost.Name));
        var (outcome, fate) = worst?.Outcome switch
        {
            Outcome.Down => (Outcome.Down, $"goes down with {worst.Name}"),
            Outcome.ReturnsEmpty => (Outcome.ReturnsEmpty, $"returns without the data of {worst.Name}"),
            _ when doubtful is not null => (Outcome.MayFail, $"fails wherever it needs {doubtful.Name}"),
            Outcome.Returns => (Outcome.Returns, $"is down until {worst.Name} has returned"),
            _ => (Outcome.Unspecified, ""),
        };
        return fate.Length == 0
            ? null
            : new FailureCost { Kind = Kind.Site, Name = site, Outcome = outcome, Text = $"{site} {fate}" };

        // A worker that depends on the site, or on what the site needs, is behind it.
        bool MayBeNeeded(string name) =>
            view.FindByName<Service>(name) is { } other
            && ProblemObjects.StackOf(other) is { Length: > 0 } stack
            && stack == ProblemObjects.StackOf(service)
            && !NeededBy(view, other).Contains(service.Spec.Annotations.Name);
    }

    // Itself, and what it depends on, directly or not. A migration has ended, but what that needs still counts.
    private static HashSet<string> NeededBy(StoreView view, Service service)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { service.Spec.Annotations.Name };
        var needed = new HashSet<string>(seen, StringComparer.OrdinalIgnoreCase);
        var queue = new Queue<Service>([service]);
        while (queue.TryDequeue(out var next))
        {
            foreach (var dependency in next.Spec.DependsOn)
            {
                needed.UnionWith(dependency.Condition == Condition.Completed ? [] : [dependency.Service]);
                if (seen.Add(dependency.Service) && view.FindByName<Service>(dependency.Service) is { } other)
                {
                    queue.Enqueue(other);
                }
            }
        }

        return needed;
    }
}

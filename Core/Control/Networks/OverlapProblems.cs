using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Networks;

/// <summary>The overlay networks that overlap the subnet of a node's interface. Pure.</summary>
public static class OverlapProblems
{
    /// <summary>One symptom for each such network.</summary>
    public static IEnumerable<Symptom> Of(StoreView view)
    {
        var hosts = view.All<Node>()
            .SelectMany(HostSubnet.Of, (node, host) => (Name: node.DisplayName(), host.Subnet))
            .OrderBy(host => host.Name, StringComparer.Ordinal)
            .DistinctBy(host => host.Subnet)
            .ToList();
        foreach (var network in view.All<Network>().Where(network => !network.PendingDelete && !network.IsNodeLocal()))
        {
            var subnets = (network.Ipam?.Configs ?? []).Select(config => Subnet.TryParse(config.Subnet));
            foreach (var subnet in subnets.OfType<Subnet>())
            {
                var index = hosts.FindIndex(host => host.Subnet.Overlaps(subnet));
                if (index >= 0)
                {
                    yield return SymptomOf(network, subnet, hosts[index].Name, hosts[index].Subnet);
                    break;
                }
            }
        }
    }

    // Only advice, since the tasks may need none of those hosts.
    private static Symptom SymptomOf(Network network, Subnet subnet, string node, Subnet ofNode)
    {
        var cause = $"network {network.Spec.Annotations.Name} ({subnet}) overlaps {ofNode} on an interface of {node}, "
            + "so its tasks cannot reach the hosts that are in both";
        var remedy = RemedyFor(network.Spec);
        return new Symptom(ProblemKinds.NetworkOverlap, Severity.Advice, ProblemObjects.Cluster, cause, remedy)
        {
            Id = $"{ProblemKinds.NetworkOverlap}/{network.Id}",
        };
    }

    private static Remedy RemedyFor(NetworkSpec spec)
    {
        var name = spec.Annotations.Name;
        var users = spec.Ingress ? "all published ports and routes" : "its services from it";
        var flag = spec.Ingress ? " --ingress" : "";
        return Remedy.Manual($"give it another subnet: remove {users}, then run \"swarmctl network rm {name}\" and "
            + $"\"swarmctl network create{flag} --subnet CIDR {name}\"");
    }
}

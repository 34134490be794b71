using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Networks;

/// <summary>The networks that are running out of addresses. Pure.</summary>
public static class NetworkProblems
{
    private const double NearlyFull = 0.8;

    /// <summary>Assesses all networks.</summary>
    public static IEnumerable<Symptom> Of(StoreView view)
    {
        var ofServicesAndNodes = view.All<Service>().Concat<IStoreObject>(view.All<Node>())
            .SelectMany(HeldAddresses.Of)
            .ToLookup(address => address.NetworkId);
        foreach (var network in view.All<Network>().Where(network => !network.PendingDelete))
        {
            var ofTasks = view.Tasks.ReferencingNetwork(network.Id).SelectMany(HeldAddresses.Of);
            var subnets = AddressUsages.Count(network, ofServicesAndNodes[network.Id].Concat(ofTasks))?.Subnets ?? [];
            var used = subnets.Sum(subnet => (long)subnet.InUse);
            var capacity = subnets.Sum(subnet => (long)subnet.Capacity);
            if (used > 0 && used >= capacity * NearlyFull)
            {
                yield return new Symptom(
                    ProblemKinds.NetworkAddresses,
                    Severity.Warning,
                    ProblemObjects.Cluster,
                    $"network {network.Spec.Annotations.Name} uses {used} of its {capacity} addresses",
                    RemediesFor(network.Spec))
                {
                    Id = $"{ProblemKinds.NetworkAddresses}/{network.Id}",
                };
            }
        }
    }

    private static Remedy[] RemediesFor(NetworkSpec spec)
    {
        var name = spec.Annotations.Name;
        if (spec.Ingress)
        {
            var recreate = $"remove those ports and routes, then run \"swarmctl network rm {name}\" and "
                + $"\"swarmctl network create --ingress --subnet CIDR {name}\" with a larger subnet";
            return [Remedy.Manual("run fewer tasks with published ports or routes"), Remedy.Manual(recreate)];
        }

        var move = "move its services to a larger network: \"swarmctl network create --subnet CIDR NEW\", then "
            + $"\"swarmctl service update --network-add NEW --network-rm {name} SERVICE\"";
        return [Remedy.Manual("run fewer tasks on it"), Remedy.Manual(move)];
    }
}

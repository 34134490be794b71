using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Networks;

/// <summary>Changes during which services cannot call each other, whatever their update order. Pure.</summary>
internal static class InterruptedCalls
{
    public static void WarnOfMovedAliases(Proposal proposal, Admitted admitted)
    {
        var served = proposal.Removed.SelectMany(AliasesOf).ToHashSet();
        if (served.Count == 0)
        {
            return;
        }

        var staying = proposal.After.Select(service => proposal.View.Find<Service>(service.Id)).OfType<Service>();
        served.ExceptWith(staying.SelectMany(AliasesOf));
        foreach (var service in proposal.Written)
        {
            foreach (var alias in AliasesOf(service.Next).Where(served.Contains).Select(each => each.Alias).Distinct())
            {
                admitted.Warnings.Add($"the name {alias} moves to {service.Name}, and is down until that is ready; "
                    + "to avoid that, remove the old service in a later deployment");
            }
        }
    }

    public static void WarnOfChangedNetworks(Proposal proposal, Admitted admitted)
    {
        var moves = proposal.Updated
            .Select(each => new Move(each.Next.Spec.Annotations.Name, NetworksOf(each.Stored), NetworksOf(each.Next)))
            .Where(move => !move.Before.SetEquals(move.After))
            .ToList();
        var parted = moves.FindAll(move => moves.Exists(other => other != move && ArePartedMeanwhile(move, other)));
        if (parted.Count > 0)
        {
            admitted.Warnings.Add($"calls among {string.Join(", ", parted.Select(move => move.Name))} can fail until "
                + "their tasks are replaced, since old and new ones share no network; "
                + "deploy them with both networks first, and then take the callers off the old one");
            return;
        }

        foreach (var service in proposal.Updated.Where(each => LosesCalledAddress(proposal, each.Stored, each.Next)))
        {
            admitted.Warnings.Add($"{service.Next.Spec.Annotations.Name} loses a virtual IP; "
                + "callers that have resolved its name fail until they resolve it again, or are restarted");
        }
    }

    private static bool LosesCalledAddress(Proposal proposal, Service stored, Service next)
    {
        var lost = VirtualIpNetworksOf(stored).Except(VirtualIpNetworksOf(next)).ToList();
        return lost.Count > 0 && proposal.After
            .Where(other => other.Id != next.Id && NetworksOf(other).Overlaps(NetworksOf(next)))
            .Any(other => proposal.View.Find<Service>(other.Id) is { } caller && NetworksOf(caller).Overlaps(lost));
    }

    private static HashSet<string> VirtualIpNetworksOf(Service service) =>
        service.Spec.Endpoint?.Mode == EndpointSpec.Types.ResolutionMode.Dnsrr ? [] : NetworksOf(service);

    private static bool ArePartedMeanwhile(Move one, Move other)
    {
        var stayTogether = one.Before.Overlaps(other.Before) && one.After.Overlaps(other.After);
        return stayTogether && (!one.Before.Overlaps(other.After) || !one.After.Overlaps(other.Before));
    }

    private static HashSet<string> NetworksOf(Service service) =>
        [.. service.Spec.Networks().Select(network => network.Target)];

    private static IEnumerable<(string NetworkId, string Alias)> AliasesOf(Service service) =>
        service.Spec.Networks().SelectMany(network => network.Aliases.Select(alias => (network.Target, alias)));

    private sealed record Move(string Name, HashSet<string> Before, HashSet<string> After);
}

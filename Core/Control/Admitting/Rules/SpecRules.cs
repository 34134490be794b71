using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Refuses the specs that cannot work in the swarm as it is.</summary>
internal static class SpecRules
{
    public static void RequireSupport(Proposal proposal, Admitted admitted)
    {
        foreach (var (stored, next) in proposal.Written)
        {
            Check(proposal, next, () => ManagerCapabilities.Require(proposal.View, stored?.Spec, next.Spec));
            Check(proposal, next, () => proposal.RequireSupported?.Invoke(proposal.View, stored?.Spec, next.Spec));
        }
    }

    public static void LinkDependencies(Proposal proposal, Admitted admitted)
    {
        if (proposal.Intent != ChangeIntent.Remove)
        {
            ServiceDependencies.Link(admitted.Transaction, proposal.View, NextOf(proposal.Changed));
        }
    }

    public static void RequireVolumes(Proposal proposal, Admitted admitted)
    {
        foreach (var (stored, next) in proposal.Updated)
        {
            if (proposal is { Client: ClientKind.Native, Intent: not ChangeIntent.Rollback })
            {
                Check(proposal, next, () => FixedSettings.RequireSameVolumes(stored.Spec, next.Spec));
            }
        }

        SplitVolumes.Require(proposal.View, NextOf(proposal.Written));
    }

    public static void RequireAddressesAndRoutes(Proposal proposal, Admitted admitted)
    {
        FixedAddresses.Require(proposal.View, NextOf(proposal.Changed));
        RouteOwnership.Require(admitted.Transaction, proposal.View, NextOf(proposal.Changed));
    }

    public static void RequireReferences(Proposal proposal, Admitted admitted)
    {
        foreach (var service in proposal.Written)
        {
            ServiceReferences.Require(admitted.Transaction, proposal.View, service.Next.Spec);
        }
    }

    private static Service[] NextOf(IEnumerable<ProposedService> services) => [.. services.Select(s => s.Next)];

    // The refusal of a stack names the service.
    private static void Check(Proposal proposal, Service service, Action check)
    {
        if (proposal.Deployment is null)
        {
            check();
        }
        else
        {
            StackObjects.Check("service", service.Spec.Annotations, check);
        }
    }
}

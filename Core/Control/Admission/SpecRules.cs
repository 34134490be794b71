using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Specs;

namespace SwarmOrleans.Control.Admission;

/// <summary>Refuses the specs that cannot work in the swarm as it is.</summary>
internal static class SpecRules
{
    public static void RequireSupport(Proposal proposal, Admitted admitted)
    {
        LevelRules.RequireManagers(proposal, admitted);
        foreach (var (stored, next) in proposal.Written)
        {
            ProposalChecks.Check(
                proposal, next, () => proposal.RequireSupported?.Invoke(proposal.View, stored?.Spec, next.Spec));
        }
    }

    public static void RequireAddressesAndRoutes(Proposal proposal, Admitted admitted)
    {
        FixedAddresses.Require(proposal.View, ProposalChecks.NextOf(proposal.Changed));
        RouteOwnership.Require(admitted.Transaction, proposal.View, ProposalChecks.NextOf(proposal.Changed));
    }

    public static void RequireReferences(Proposal proposal, Admitted admitted)
    {
        foreach (var service in proposal.Written)
        {
            ServiceReferences.Require(admitted.Transaction, proposal.View, service.Next.Spec);
        }
    }
}

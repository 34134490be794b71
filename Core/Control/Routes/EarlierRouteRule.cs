using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Routes;

namespace SwarmOrleans.Control.Routes;

/// <summary>Tasks that a change makes outdated keep the routes of their version.</summary>
internal static class EarlierRouteRule
{
    public static void Apply(Proposal proposal, Admitted admitted)
    {
        var view = proposal.View;
        foreach (var (stored, next) in proposal.Updated)
        {
            EarlierRouteStep.Record(stored, next, view.Tasks.OfService(next.Id), view.Find<Node>);
        }
    }
}

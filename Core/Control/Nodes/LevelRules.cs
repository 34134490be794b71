using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>Refuses a spec whose protocol level the managers, or the node with its data, do not have. Pure.</summary>
internal static class LevelRules
{
    private const string Finish = "finish the upgrade with swarmctl cluster upgrade";

    /// <summary>Any manager may reconcile a service. A rollback only brings back a spec that was admitted.</summary>
    public static void RequireManagers(Proposal proposal, Admitted admitted)
    {
        if (proposal.RollbackTo is not null || proposal.Intent == ChangeIntent.Rollback)
        {
            return;
        }

        foreach (var service in RaisedIn(proposal))
        {
            ProposalChecks.Check(proposal, service, () => RequireManagers(proposal.View, service.Spec));
        }
    }

    /// <summary>The new task could start neither beside its data, nor without it.</summary>
    public static void RequireDataNodes(Proposal proposal, Admitted admitted)
    {
        foreach (var service in RaisedIn(proposal))
        {
            ProposalChecks.Check(proposal, service, () => RequireDataNodes(proposal.View, service.Spec));
        }
    }

    private static IEnumerable<Service> RaisedIn(Proposal proposal) => proposal.Written
        .Where(service => SpecLevels.Of(service.Next.Spec) > SpecLevels.Of(service.Stored?.Spec))
        .Select(service => service.Next);

    private static void RequireManagers(StoreView view, ServiceSpec spec)
    {
        var level = SpecLevels.Of(spec);
        var earlier = view.Nodes.WithRole(NodeRole.Manager)
            .Where(manager => manager.RunsSwarmd() && manager.Level() < level)
            .ToList();
        if (earlier.Count == 0)
        {
            return;
        }

        var names = string.Join(", ", earlier.Select(node => node.DisplayName()).Order(StringComparer.Ordinal));
        var settings = SpecLevels.SettingsAbove(earlier.Min(node => node.Level()), spec);
        var ifLost = earlier.Exists(TaskFacts.IsDown) ? ", after you have started or removed each DOWN manager" : "";
        throw UseCaseException.Precondition(
            $"cannot use {settings} while these managers run the earlier version: {names}; {Finish}{ifLost}");
    }

    private static void RequireDataNodes(StoreView view, ServiceSpec spec)
    {
        var level = SpecLevels.Of(spec);
        var mounted = (spec.Task.Container?.Mounts ?? []).Select(mount => mount.Source).ToHashSet();
        foreach (var claim in view.LocalVolumes.ClaimsBy(spec.Annotations.Name))
        {
            var node = view.Find<Node>(claim.NodeId);
            if (node?.Description is null || node.Level() >= level || !mounted.Contains(claim.Volume))
            {
                continue;
            }

            var cause = node.IsEngine()
                ? "is a stock Docker engine; run swarmd on it (swarmctl node convert)"
                : $"runs the earlier version; {Finish}";
            throw UseCaseException.Precondition(
                $"cannot use {SpecLevels.SettingsAbove(node.Level(), spec)}: the service's data in {claim.Volume} "
                + $"is on {node.DisplayName()}, which {cause}");
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Exec;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Warns of what a deployment does to the data of a Compose project's services. Pure.</summary>
internal static class ProjectWarnings
{
    public static void Warn(Proposal proposal, Admitted admitted)
    {
        var changed = proposal.Written
            .Where(s => s.Next is { SkippedRun: null, Spec.Task: { Project: not null, Container: not null } })
            .Select(service => service.ToChange())
            .ToList();
        if (changed.Count == 0)
        {
            return;
        }

        var warnings = changed.Where(change => change.OldSpec?.Task.Container is not null)
            .Select(NewAnonymousVolumes)
            .Append(EligibleEngines(proposal.View, changed));
        admitted.Warnings.AddRange(warnings.OfType<string>());
    }

    // Managers do not know which volumes the image declares.
    private static string? NewAnonymousVolumes(StackChange change)
    {
        if (change.OldSpec.Task.Project is not null)
        {
            return null;
        }

        return $"service {change.Name} keeps its anonymous volumes from now on; "
            + "if it has any, their data reaches the new task this time only if that runs on the same node";
    }

    private static string? EligibleEngines(StoreView view, List<StackChange> changes)
    {
        var engines = view.All<Node>().Where(IsActiveEngine).ToList();
        var services = new List<string>();
        var nodes = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var change in changes.Where(change => SpecLevels.Of(change.NewSpec) == ProtocolLevels.Engine))
        {
            var constraints = ConstraintSet.Of(change.NewSpec.Task);
            var names = engines.Where(constraints.Matches).Select(node => node.DisplayName()).ToList();
            if (names.Count > 0)
            {
                services.Add(change.Name);
                nodes.UnionWith(names);
            }
        }

        if (services.Count == 0)
        {
            return null;
        }

        return $"tasks of {NameLists.Of(services)} may run on {NameLists.Of(nodes)}, where a stock Docker engine "
            + "replaces a container instead of restarting it, and does not keep its image's volumes";
    }

    private static bool IsActiveEngine(Node node) =>
        node.IsEngine() && node.Spec?.Availability is null or NodeSpec.Types.Availability.Active;
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.FailureCost.Types.Kind;
using Outcome = SwarmOrleans.Contracts.FailureCost.Types.Outcome;

namespace SwarmOrleans.Control.Nodes;

/// <summary>What becomes of the services that serve only from a machine that dies. Pure.</summary>
internal static class ServiceFailures
{
    /// <summary>In the order of their names.</summary>
    public static List<FailureCost> Of(StoreView view, MachineDeath death, bool hasQuorum, DateTimeOffset now)
    {
        var costs = new List<FailureCost>();
        foreach (var service in MaintenanceChecks.ServicesOn(view, death.Node))
        {
            var serving = view.Tasks.OfService(service.Id).Where(task => IsUp(view, task)).ToList();
            if (serving.Count == 0 || serving.Exists(task => task.NodeId != death.Node.Id))
            {
                continue;
            }

            var name = service.Spec.Annotations.Name;
            var (outcome, fate, prevention) = FateOf(view, death, service, hasQuorum, now);
            costs.Add(new FailureCost
            {
                Kind = Kind.Service,
                Name = name,
                Outcome = outcome,
                Text = $"service {name} {fate}",
                Prevention = prevention,
            });
        }

        return costs;
    }

    private static bool IsUp(StoreView view, SwarmTask task) =>
        task.IsWanted() && task.IsServing() && task.Spec.OneOff is null && view.IsConnected(task.NodeId);

    private static (Outcome, string Fate, string Prevention) FateOf(
        StoreView view, MachineDeath death, Service service, bool hasQuorum, DateTimeOffset now)
    {
        var after = death.After;
        var hasData = view.LiveClaimsOn(death.Node.Id)
            .Any(claim => claim.Service == service.Spec.Annotations.Name && OperationPlans.IsMounted(view, claim));
        if (!after.Tasks.OfService(service.Id).Any(task => IsUp(after, task)))
        {
            var (cause, prevention) = ObstacleOf(after, service, hasData, now);
            return (Outcome.Down, $"stays down, because {cause}", prevention);
        }

        if (!hasQuorum)
        {
            return (Outcome.Down, "stays down until the swarm has quorum", "");
        }

        if (hasData || UnkeptData.PathOf(service) is not null)
        {
            var prevention = "give it a named volume with the affinity require, so that it waits for a restore";
            return (Outcome.ReturnsEmpty, "returns by itself, but without its data", prevention);
        }

        return (Outcome.Returns, "returns by itself", "run replicas on two nodes");
    }

    private static (string Cause, string Prevention) ObstacleOf(
        StoreView after, Service service, bool hasData, DateTimeOffset now)
    {
        const string Restore = "replicate that data, or plan on \"swarmctl backup restore --lost-node\"";
        var hasOtherNode = after.All<Node>().Any(TaskFacts.IsOpen);
        if (hasData)
        {
            return ("its data is there", hasOtherNode ? Restore : $"add a node, and {Restore}");
        }

        if (!hasOtherNode)
        {
            return ("no other node is active", "add a node");
        }

        var slot = after.Assess(service, now).Slots.FirstOrDefault();
        if (slot is { IsFinal: true })
        {
            return ("its restart policy starts no other task", "set \"restart: always\"");
        }

        if (ProjectPins.NodeOf(service) is not null && ProjectPins.DirectoryOf(after, service) is not null)
        {
            return ("it binds its project's files there", "put those files into its image, or into configs");
        }

        var error = slot?.Task?.Status?.Err is { Length: > 0 } text ? $": {text}" : "";
        return ($"no other node can run it{error}", "let a second node meet its constraints and reservations");
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;

namespace SwarmOrleans.Orchestration.Nodes;

/// <summary>Finds tasks that their node may not run any more (ENF-1 to ENF-5).</summary>
public static class ConstraintEnforcer
{
    /// <summary>Tasks of the node to be REJECTED, in order of their ids.</summary>
    /// <param name="node">The node as it is now.</param>
    /// <param name="tasks">Its tasks.</param>
    /// <param name="findService">The service with that id, or null: its constraints count, not those the task was made with.</param>
    /// <param name="before">The node before its change; null if that is not known.</param>
    public static IReadOnlyList<SwarmTask> FindViolations(
        Node node, IEnumerable<SwarmTask> tasks, Func<string, Service?> findService, Node? before = null)
    {
        if ((node.Spec?.Availability ?? NodeSpec.Types.Availability.Active) != NodeSpec.Types.Availability.Active)
        {
            return [];
        }

        var cpu = node.Description?.Resources?.NanoCpus ?? 0;
        var memory = node.Description?.Resources?.MemoryBytes ?? 0;
        var generic = new List<GenericResource>(node.Description?.Resources is { } described ? described.Generic : []);
        var violations = new List<SwarmTask>();
        foreach (var task in tasks.OrderBy(t => t.Id, StringComparer.Ordinal))
        {
            if (task.DesiredState is < TaskState.Assigned or > TaskState.Complete || task.Observed() >= TaskState.Complete)
            {
                continue;
            }

            var reserved = task.Spec?.Resources?.Reservations;
            var spec = task.IsCanary() ? task.Spec : findService(task.ServiceId)?.ActiveSpec()?.Task ?? task.Spec;
            var mayStay = MayStay(task, spec, node) || IsLeftToRollout(task, findService(task.ServiceId), node, before);
            if (!mayStay || (reserved?.NanoCpus ?? 0) > cpu || (reserved?.MemoryBytes ?? 0) > memory
                || HostAccessRules.MissingFlags(task.Spec?.Container?.HostAccess, node.Description?.HostAccess) is not null
                || !task.AssignedGenericResources.All(r => GenericResources.Offers(generic, r)))
            {
                violations.Add(task);
                continue;
            }

            cpu -= reserved?.NanoCpus ?? 0;
            memory -= reserved?.MemoryBytes ?? 0;
            GenericResources.Consume(generic, task.AssignedGenericResources);
        }

        return violations;
    }

    /// <summary>Whether only the node's host name has changed under a task with data on it (ENF-6).</summary>
    /// <param name="task">A task of the node.</param>
    /// <param name="spec">The current spec of its service.</param>
    /// <param name="constraints">Those of that spec.</param>
    /// <param name="node">The node as it is now.</param>
    public static bool StaysAfterRename(SwarmTask task, TaskSpec spec, ConstraintSet constraints, Node node)
    {
        if (constraints.Matches(node) || task.Slot == 0)
        {
            return false;
        }

        var wasPlacedByThem = task.Spec?.Placement?.Constraints.Equals(spec.Placement.Constraints) == true;
        return wasPlacedByThem && LocalMounts.Any(task.Spec!) && constraints.FailedBy(node).All(NamesHost);

        static bool NamesHost(PlacementConstraint constraint) =>
            constraint.IsEqual && constraint.Key.Equals("node.hostname", StringComparison.OrdinalIgnoreCase);
    }

    // The service has changed, not the node. Its rollout stops the task once the replacement has a node (ENF-5).
    private static bool IsLeftToRollout(SwarmTask task, Service? service, Node node, Node? before)
    {
        if (service is not { Spec.Replicated: not null } || !RolloutRules.KeepsWorkingTasks(service))
        {
            return false;
        }

        var wanted = service.ActiveSpec().Task;
        var fitsOwnSpec = MayStay(task, task.Spec, node);
        var isAwaited = service.PlacementWait is not null;
        if (before is null)
        {
            return fitsOwnSpec || isAwaited;
        }

        var hasFittedBefore = MayStay(task, task.Spec, before);
        return !ConstraintSet.Of(wanted).Matches(before) && (fitsOwnSpec || (isAwaited && !hasFittedBefore));
    }

    private static bool MayStay(SwarmTask task, TaskSpec? spec, Node node)
    {
        var constraints = ConstraintSet.Of(spec);
        return constraints.Matches(node) || StaysAfterRename(task, spec!, constraints, node);
    }
}

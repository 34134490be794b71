using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>Decides on the requests that begin, change and cancel a retirement (NOD-7). Pure.</summary>
internal static class RetirementPlans
{
    /// <summary>The node with the request stored. The overrides of earlier requests stay.</summary>
    public static Node Requested(StoreView view, RetireNodeRequest request, DateTimeOffset now)
    {
        var next = MaintenanceChecks.NodeIn(view, request.NodeId).Clone();
        var retirement = next.Retirement ??= new NodeRetirement
        {
            FormerAvailability = next.Spec.Availability,
            FormerRole = next.Spec.DesiredRole,
        };
        retirement.RequestedVersion = view.Version;
        retirement.EarlierMoveIds.Clear();
        retirement.EarlierMoveIds.AddRange(RetirementSteps.DecidedMovesOf(view, next).Select(move => move.Id));
        retirement.IgnoresDns |= request.IgnoresDns || request.Force;
        retirement.HasFailed = false;
        retirement.CanLeave = false;
        retirement.Note = "";
        if (request.Force)
        {
            var keys = new NodeTies(view, next).Ties.Select(tie => tie.Key).Except(retirement.Abandoned).ToList();
            retirement.Abandoned.AddRange(keys);
            retirement.Serving.Clear();
        }

        if (retirement.Serving.Count == 0)
        {
            RetirementSteps.NoteServing(view, next, now);
        }

        return next;
    }

    /// <summary>All of the plan that needs neither DNS nor the agents.</summary>
    public static MaintenancePlan Of(StoreView view, Node requested, GroupHealth group, DateTimeOffset now)
    {
        var plan = new MaintenancePlan();
        var ties = new NodeTies(view, requested);
        var retirement = requested.Retirement;
        var name = CommandWords.OfNode(view, requested.Id);
        plan.Waits.AddRange(MaintenanceChecks.OtherMaintenance(view, requested, now));

        // One that is under way waits at the step that these concern.
        if (!MaintenanceChecks.IsRetiring(view.Find<Node>(requested.Id)!))
        {
            plan.Waits.AddRange(MaintenanceChecks.WorkOnData(view, requested));
            plan.Obstacles.AddRange(ties.Unaccepted(retirement).Select(text => $"{text} (--force accepts that)"));
            if (MaintenanceChecks.DemotionError(view, requested, group) is { } error)
            {
                plan.Obstacles.Add(error);
            }
        }

        plan.Obstacles.AddRange(ties.Hazards.Distinct());
        if (TaskFacts.IsDown(requested) && ties.Movable is [var volume, ..])
        {
            plan.Obstacles.Add(
                $"it is DOWN, and has volume {volume.Name}; start it, or see \"swarmctl node replace {name}\"");
        }

        plan.Effects.AddRange(ties.Ties.Select(tie => tie.Text).Except(ties.Unaccepted(retirement)));
        plan.Effects.AddRange(
            from service in ties.Interrupted
            select $"service {service} is down until it has started elsewhere; "
                + "the update order start-first avoids that");
        if (ties.Staying.Count > 0)
        {
            plan.Effects.Add($"these stay on its disk only: {MaintenanceChecks.Join(ties.Staying)}");
        }

        var managers = view.All<Manager>().Count(manager => manager.Id != requested.Id);
        if (retirement.FormerRole == NodeRole.Manager && managers == 2)
        {
            plan.Effects.Add("two managers remain, and lose quorum if either fails; add a third");
        }

        return plan;
    }

    /// <exception cref="UseCaseException">It is not being retired, or cannot be a manager again.</exception>
    public static Node Cancelled(StoreView view, Node node)
    {
        if (node.Retirement is not { } retirement)
        {
            throw UseCaseException.Precondition($"node {node.DisplayName()} is not being retired");
        }

        var next = new Node(node) { Retirement = null };
        next.Spec.Availability = retirement.FormerAvailability;
        next.Spec.ForceDrain &= next.IsDrained();
        if (retirement.FormerRole == NodeRole.Manager && !TaskFacts.IsDown(node))
        {
            PromotionRules.RequirePromotable(view, node);
            next.Spec.DesiredRole = NodeRole.Manager;
        }

        return next;
    }

    /// <summary>Refuses a change of the spec that the retirement would take back at once.</summary>
    public static void RequireCompatible(StoreView view, Node node, NodeSpec spec)
    {
        var endsDrain = node.IsDrained() && spec.Availability != NodeSpec.Types.Availability.Drain;
        var promotes = node.Spec.DesiredRole == NodeRole.Worker && spec.DesiredRole == NodeRole.Manager;
        if (node.Retirement is not null && (endsDrain || promotes))
        {
            var name = CommandWords.OfNode(view, node.Id);
            throw UseCaseException.Precondition(
                $"node {name} is being retired; to keep it, run \"swarmctl node retire {name} --cancel\"");
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>The requests of <c>node retire</c>. Refusals are <see cref="UseCaseException"/>s.</summary>
public sealed class Retirements(
    ISwarmStore store, IManagerHealth managers, VolumeOperations operations, IMachineChecks checks, TimeProvider time)
{
    /// <summary>Changes nothing in the store.</summary>
    public async Task<MaintenancePlan> PlanAsync(RetireNodeRequest request, CancellationToken cancellationToken)
    {
        var group = await managers.ObserveAsync(cancellationToken);
        var view = await store.ViewAsync(cancellationToken);
        var requested = RetirementPlans.Requested(view, request, time.GetUtcNow());
        var plan = RetirementPlans.Of(view, requested, group, time.GetUtcNow());
        foreach (var record in await checks.FindDnsRecordsAsync(requested.Id, cancellationToken))
        {
            if (requested.Retirement.IgnoresDns)
            {
                plan.Effects.Add(record);
            }
            else
            {
                plan.Obstacles.Add($"{record} (--ignore-dns accepts that)");
            }
        }

        var isUnderWay = MaintenanceChecks.IsRetiring(view.Find<Node>(requested.Id)!);
        if (!isUnderWay && plan.Waits.Count == 0 && !TaskFacts.IsDown(requested))
        {
            await AddMovesAsync(plan, view, requested, cancellationToken);
        }
        else if (!isUnderWay && !TaskFacts.IsDown(requested))
        {
            // The work that is waited for would make the plan of a move fail.
            var names = new NodeTies(view, requested).Movable.Select(volume => volume.Name);
            plan.Effects.AddRange(names.Select(name => $"volume {name} moves, and stops any service that uses it"));
        }

        return plan;
    }

    /// <summary>Stores the retirement, for the node's grain to carry out.</summary>
    public async Task<MaintenancePlan> BeginAsync(RetireNodeRequest request, CancellationToken cancellationToken)
    {
        var plan = await PlanAsync(request, cancellationToken);
        MaintenanceChecks.RequireClear(plan);
        var group = await managers.ObserveAsync(cancellationToken);
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Begin, cancellationToken);
        return plan;

        StoreTransaction Begin(StoreView view)
        {
            var requested = RetirementPlans.Requested(view, request, time.GetUtcNow());
            MaintenanceChecks.RequireClear(RetirementPlans.Of(view, requested, group, time.GetUtcNow()));

            // The cluster's row makes it conflict with a reboot, and with another retirement.
            return new StoreTransaction().Update(requested).Update(view.Cluster!.Clone());
        }
    }

    /// <summary>The effects name what is not as it was.</summary>
    public async Task<MaintenancePlan> CancelAsync(string nodeId, CancellationToken cancellationToken)
    {
        var plan = new MaintenancePlan();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Cancel, cancellationToken);
        return plan;

        StoreTransaction Cancel(StoreView view)
        {
            var node = MaintenanceChecks.NodeIn(view, nodeId);
            var moves =
                from move in view.LocalVolumes.ActiveOperations
                where move.SourceNodeId == nodeId && move.Type == VolumeOperation.Types.Type.Move
                select $"the {move.Title} goes on; \"swarmctl volume cancel {move.Volumes[0]}\" ends it";
            plan = new MaintenancePlan { Effects = { moves } };
            if (TaskFacts.IsDown(node))
            {
                plan.Effects.Add("it is DOWN, and keeps its present role; if its machine has left, remove and add it");
            }

            return new StoreTransaction().Update(RetirementPlans.Cancelled(view, node));
        }
    }

    private async Task AddMovesAsync(
        MaintenancePlan plan, StoreView view, Node node, CancellationToken cancellationToken)
    {
        try
        {
            var moves = await operations.PlanMovesAsync(view, new NodeTies(view, node).Movable, cancellationToken);
            foreach (var move in moves)
            {
                var names = move.ServiceIds.Select(id => view.Find<Service>(id)!.Spec.Annotations.Name);
                var users = string.Join(", ", names.DefaultIfEmpty("no service"));

                // Each target is chosen again when its move begins.
                plan.Effects.Add($"the move of {string.Join(", ", move.Volumes)} to another node "
                    + $"copies {move.TotalBytes >> 20} MiB, and stops {users} meanwhile");
            }
        }
        catch (UseCaseException e)
        {
            plan.Obstacles.Add(e.Message);
        }
    }
}

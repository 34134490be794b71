using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>Says whether a node can be replaced, and what is lost with it (NOD-8). Pure.</summary>
internal static class ReplacementPlans
{
    /// <param name="view">The cluster state.</param>
    /// <param name="node">The node to replace.</param>
    /// <param name="group">The managers' health.</param>
    /// <param name="witness">A node whose probes its machine answers.</param>
    public static MaintenancePlan Of(StoreView view, Node node, GroupHealth group, string? witness)
    {
        var plan = new MaintenancePlan();
        var name = CommandWords.OfNode(view, node.Id);
        if (!TaskFacts.IsDown(node))
        {
            plan.Obstacles.Add(
                $"{name} is not DOWN; \"swarmctl node add\" and \"swarmctl node retire {name}\" lose no data");
            return plan;
        }

        if (witness is not null)
        {
            plan.Obstacles.Add($"the machine of {name} still answers {witness}; start its swarmd, or power it off");
        }

        if (MaintenanceChecks.DemotionError(view, node, group) is { } error)
        {
            plan.Obstacles.Add(error);
        }

        var units = BackupUnits.Of(view).FindAll(unit => unit.IsVolume && LossForecasts.WasOn(unit, node.Id));
        var restores = view.All<VolumeRestore>()
            .Where(row => row.IsInProgress())
            .Where(row => row.SourceNodeId == node.Id || IsOnSuccessor(view, row, node) || units.Exists(Concerns(row)));
        plan.RestoreIds.AddRange(restores.Select(row => row.GroupId()).Distinct());
        plan.Obstacles.AddRange(
            from operation in view.LocalVolumes.ActiveOperations
            where operation.RestoreId.Length == 0 && operation.NodeIds.Contains(node.Id)
            select $"the {operation.Title} is in progress; see \"swarmctl volume ls --local\"");
        foreach (var unit in units.OrderBy(unit => unit.Gap != BackupGap.None))
        {
            Add(plan, view, unit, node);
        }

        var unused = LocalVolumeQueries.List(view, nodeId: node.Id)
            .Where(volume => volume.State != LocalVolume.Types.State.Stale)
            .Select(volume => volume.Name)
            .Except(units.SelectMany(unit => unit.NestedPaths.Append(unit.Volume)))
            .ToList();
        if (unused.Count > 0)
        {
            plan.Effects.Add($"these are only on its disk, and are not restored: {MaintenanceChecks.Join(unused)}");
        }

        if (view.Cluster?.RebootLease is { } lease && lease.NodeId == node.Id)
        {
            plan.Effects.Add($"it may still return from its reboot at {lease.RenewedAt.ToDateTimeOffset():u}");
        }

        return plan;
    }

    private static Predicate<BackupUnit> Concerns(VolumeRestore row) =>
        unit => unit.Volume == row.Volume && unit.NodeId == row.TargetNodeId;

    private static bool IsOnSuccessor(StoreView view, VolumeRestore row, Node node) =>
        node.Replacement is { } begun && view.Find<Node>(row.TargetNodeId)?.Description?.Hostname == begun.Hostname;

    private static void Add(MaintenancePlan plan, StoreView view, BackupUnit unit, Node node)
    {
        var name = CommandWords.OfNode(view, node.Id);
        var hasBackups = unit.Gap == BackupGap.None && view.Count<BackupTarget>() > 0;
        var source = hasBackups ? LossForecasts.Of(view, unit, node.Id) : null;
        var last = source?.Snapshot;
        var isAwaited = view.LiveClaimsOn(node.Id)
            .Any(claim => claim.Volume == unit.Volume && OperationPlans.IsMounted(view, claim));
        if (last is not null && unit.NodeId == node.Id)
        {
            plan.BackupTimes[unit.Volume] = last.Time;
            plan.Effects.Add($"{unit.Title} {source!.Loss}");
        }
        else if (last is not null)
        {
            plan.BackupTimes.TryAdd(unit.Volume, new());
            plan.Effects.Add(
                $"{unit.Title} has started empty on {view.NodeName(unit.NodeId)}; "
                + $"that copy is set aside for its last backup from {name}");
        }
        else if (!isAwaited || (unit.Gap == BackupGap.OptedOut && plan.BackupTimes.Count > 0))
        {
            plan.Effects.Add($"{unit.Title} has no backup, and loses all its data from {name}");
        }
        else
        {
            plan.Obstacles.Add(
                $"{unit.Title} has no backup; recover the machine's disk, or give that data up with "
                + $"\"swarmctl volume release {CommandWords.Quote(unit.Volume)} --node {name}\"");
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>What reboots, retirements and replacements check before each step (NOD-6). Pure.</summary>
internal static class MaintenanceChecks
{
    private const int MaxNamed = 10;

    private static readonly TimeSpan LeaseTime = TimeSpan.FromMinutes(30);

    /// <exception cref="UseCaseException">It does not exist.</exception>
    public static Node NodeIn(StoreView view, string nodeId) =>
        view.Find<Node>(nodeId) ?? throw UseCaseException.NotFound("node", nodeId);

    /// <exception cref="UseCaseException">The plan has an obstacle or a wait.</exception>
    public static void RequireClear(MaintenancePlan plan)
    {
        if (plan.Obstacles.Count + plan.Waits.Count > 0)
        {
            throw UseCaseException.Precondition(string.Join("; ", plan.Obstacles.Concat(plan.Waits)));
        }
    }

    /// <summary>The moves, restores, backups and migrations that the node's absence would interrupt.</summary>
    public static IEnumerable<string> WorkOnData(StoreView view, Node node)
    {
        foreach (var operation in view.LocalVolumes.ActiveOperations.Where(o => o.NodeIds.Contains(node.Id)))
        {
            yield return $"the {operation.Title} is in progress";
        }

        foreach (var row in view.All<VolumeRestore>().Where(row => row.IsInProgress() && row.TargetNodeId == node.Id))
        {
            yield return $"{row.Title()} is being restored";
        }

        var running = view.All<BackupRecord>().Where(record => record.IsRunning).Select(r => r.Id).ToHashSet();
        foreach (var unit in running.Count == 0 ? [] : BaseBackups.WithAllUnits(view))
        {
            // The leader drives every backup.
            if (running.Contains(unit.Id) && (unit.NodeId == node.Id || node.Role == NodeRole.Manager))
            {
                yield return $"{unit.Title} is being backed up";
            }
        }

        foreach (var task in TasksOn(view, node).Where(WorksOnData))
        {
            yield return $"{LocalVolumeQueries.NameOf(task)} has not finished";
        }
    }

    /// <summary>One machine at a time.</summary>
    public static IEnumerable<string> OtherMaintenance(StoreView view, Node node, DateTimeOffset now)
    {
        var lease = view.Cluster?.RebootLease;
        var end = lease?.RenewedAt.ToDateTimeOffset() + LeaseTime;
        if (now < end && lease!.NodeId != node.Id && view.Find<Node>(lease.NodeId) is { } rebooted)
        {
            yield return $"{rebooted.DisplayName()} is being rebooted; "
                + $"if that command was interrupted, repeat it, or its lease ends at {end:u}";
        }

        foreach (var other in view.All<Node>().Where(other => other.Id != node.Id && IsRetiring(other)))
        {
            yield return $"{other.DisplayName()} is being retired";
        }
    }

    /// <summary>Null if the node is a worker, or the other managers keep quorum without it.</summary>
    public static string? DemotionError(StoreView view, Node node, GroupHealth group)
    {
        try
        {
            if (node.Spec.DesiredRole == NodeRole.Manager)
            {
                Nodes.RequireDemotable(view, node.Id, group);
            }

            return null;
        }
        catch (UseCaseException e)
        {
            return $"{node.DisplayName()} cannot be demoted: {e.Message}; start or promote another manager";
        }
    }

    /// <summary>The data that ends with the node's tasks, by service ID.</summary>
    public static IEnumerable<(string ServiceId, string Text)> UnkeptData(StoreView view, Node node)
    {
        foreach (var task in TasksOn(view, node).DistinctBy(task => task.ServiceId))
        {
            if (view.Find<Service>(task.ServiceId) is not { } service || task.Spec.OneOff is not null)
            {
                continue;
            }

            var place = task.Status.NestedVolumes.FirstOrDefault(path => NestedVolumes.NameOf(task, path).Length == 0)
                ?? Volumes.UnkeptData.PathOf(service);
            if (place is not null)
            {
                var name = service.Spec.Annotations.Name;
                yield return (service.Id, $"service {name} loses its data, since no named volume has {place}");
            }
        }
    }

    /// <summary>The tasks that are meant to run there; none on a node that is down.</summary>
    public static IEnumerable<SwarmTask> TasksOn(StoreView view, Node node) =>
        view.Tasks.OfNode(node.Id).Where(task => task.IsWanted() && task.IsOnNode() && !TaskFacts.IsDown(node));

    /// <summary>Their services, without jobs, in the order of their names.</summary>
    public static IEnumerable<Service> ServicesOn(StoreView view, Node node) => TasksOn(view, node)
        .Where(task => task.Spec.OneOff is null)
        .Select(task => task.ServiceId)
        .Distinct()
        .Select(view.Find<Service>)
        .OfType<Service>()
        .Where(service => !service.IsJob())
        .OrderBy(service => service.Spec.Annotations.Name, StringComparer.Ordinal);

    public static bool IsRetiring(Node node) => node.Retirement is { CanLeave: false, HasFailed: false };

    public static string Join(List<string> names)
    {
        var more = names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "";
        return string.Join(", ", names.Take(MaxNamed)) + more;
    }

    private static bool WorksOnData(SwarmTask task)
    {
        var isJob = task.JobIteration is not null || task.Spec.OneOff is not null;
        var isIdle = task.Status.WaitsForVolume || task.Lifecycle()?.Phase == ContainerLifecycle.Types.Phase.Stopped;
        return !isIdle && (task.Spec.Project?.IsMigration == true || (isJob && LocalMounts.Any(task.Spec)));
    }
}

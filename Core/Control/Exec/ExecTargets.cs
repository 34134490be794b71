using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Control.Exec;

/// <summary>Resolves the target of a session: a service, SERVICE.SLOT, SERVICE.NODE or a task. Pure.</summary>
public static class ExecTargets
{
    /// <summary>The running task that <paramref name="target"/> names; of a service, the one in the lowest slot.</summary>
    /// <exception cref="UseCaseException">There is none.</exception>
    public static SwarmTask TaskOf(StoreView view, string target)
    {
        if (FindService(view, target) is var (service, slot))
        {
            var best = StartedTasks(view, service, slot).FirstOrDefault()
                ?? throw UseCaseException.Precondition($"service {target} has no running task; see swarmctl service explain {service.Spec.Annotations.Name}");
            RequireLiveContainer(best, $"service {target} has no running task");
            return best;
        }

        // A task's full name ends with its id.
        var task = view.Find<SwarmTask>(target[(target.LastIndexOf('.') + 1)..]) ?? ByPrefix(view, target);
        RequireLiveContainer(task, $"task {target} is not running");
        return IsRunning(task) ? task : throw UseCaseException.Precondition($"task {target} is not running: it is {task.Observed().ToString().ToUpperInvariant()}");
    }

    /// <summary>The service, and the text after the dot if there is one.</summary>
    public static (Service Service, string? Slot)? FindService(StoreView view, string target)
    {
        if ((view.Find<Service>(target) ?? view.FindByName<Service>(target)) is { } service)
        {
            return (service, null);
        }

        return target.Split('.', 2) is [var name, var slot] && view.FindByName<Service>(name) is { } named && view.Find<SwarmTask>(slot.Split('.')[^1]) is null ? (named, slot) : null;
    }

    /// <exception cref="UseCaseException">The node cannot serve a session.</exception>
    public static void RequireSupport(StoreView view, string nodeId)
    {
        var node = view.Find<Node>(nodeId);
        var problem = TaskFacts.IsDown(node) ? "is down"
            : !node.RunsSwarmd() ? "does not support exec, run, cp and port-forward: it is a stock Docker engine"
            : !node.AllowsExec() ? "refuses exec, run, cp and port-forward: its swarmd runs with --disable-exec"
            : null;
        if (problem is not null)
        {
            throw UseCaseException.Precondition($"node {node?.DisplayName() ?? nodeId} {problem}");
        }
    }

    /// <summary>The tasks that have a container, even a stopped one. The best target comes first.</summary>
    internal static IEnumerable<SwarmTask> StartedTasks(StoreView view, Service service, string? slot)
    {
        var dirty = new DirtyCheck(service);
        return view.Tasks.OfService(service.Id)
            .Where(task => IsRunning(task) && (slot is null || IsAt(view, task, slot)))
            .OrderBy(task => TaskFacts.IsDown(view.Find<Node>(task.NodeId)))
            .ThenBy(task => !task.IsWanted())
            .ThenBy(task => IdlenessOf(task) is not null)
            .ThenBy(task => task.IsCanary())
            .ThenBy(task => dirty.IsDirty(task, view.Find<Node>(task.NodeId)))
            .ThenBy(task => task.Observed() != TaskState.Running)
            .ThenBy(task => task.Slot)
            .ThenBy(task => task.NodeId, StringComparer.Ordinal);
    }

    private static bool IsAt(StoreView view, SwarmTask task, string slot)
    {
        return slot == task.Slot.ToString(CultureInfo.InvariantCulture)
            || slot == task.NodeId
            || slot == view.Find<Node>(task.NodeId)?.DisplayName();
    }

    private static void RequireLiveContainer(SwarmTask task, string problem)
    {
        if (IdlenessOf(task) is { } idleness)
        {
            throw UseCaseException.Precondition($"{problem}: its container is {idleness}");
        }
    }

    private static string? IdlenessOf(SwarmTask task) => task.LivePhase() switch
    {
        Phase.Stopped => "stopped",
        Phase.Paused => "paused",
        Phase.Restarting => "restarting",
        _ => null,
    };

    // A container that has not passed its health check yet is STARTING.
    private static bool IsRunning(SwarmTask task) => task.Spec?.Container is not null && task.Observed() is TaskState.Starting or TaskState.Running;

    private static SwarmTask ByPrefix(StoreView view, string prefix) =>
        Candidates.WithAll<SwarmTask>(view, null, [prefix]).Where(t => t.Id.StartsWith(prefix, StringComparison.Ordinal)).Take(2).ToList() switch
        {
            // A mistyped service name such as "db" must not select an unrelated task.
            [var task] when prefix.Length >= 6 => task,
            [_, _] when prefix.Length >= 6 => throw UseCaseException.Invalid($"task {prefix} is ambiguous"),
            _ => throw UseCaseException.NotFound("service or task", prefix),
        };
}

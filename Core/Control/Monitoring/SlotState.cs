using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Judges one slot of a service by its tasks. Pure.</summary>
internal sealed class SlotState(StoreView view, Service service, SlotKey key, List<SwarmTask> tasks)
{
    public SlotKey Key => key;

    /// <summary>The task that the slot waits for, or else its last one.</summary>
    public SwarmTask Current => Newest(tasks.Where(task => task.IsWanted())) ?? Newest(tasks)!;

    public bool IsReady => tasks.Exists(task => task.IsServing() && IsKnown(task) && !task.Lost);

    public bool HasWantedTask => tasks.Exists(task => task.IsWanted());

    /// <summary>Its program has done its work, as a migration does, and is not meant to run again.</summary>
    public bool IsFinished
    {
        get
        {
            if (service.IsJob())
            {
                return tasks.Exists(task => task.Observed() == TaskState.Complete);
            }

            var task = Current;
            var wasInterrupted = task.Lifecycle()?.LastExit is { Cause: not ContainerExit.Types.Cause.Exited };
            return task.Observed() == TaskState.Complete && !task.HasFailed() && !wasInterrupted && !IsServer(service);
        }
    }

    /// <summary>The slots of a service. Those of a job are those of its present iteration.</summary>
    public static List<SlotState> Of(StoreView view, Service service)
    {
        var isPerNode = service.IsPerNode();
        var isJob = service.IsJob();
        var slots = new Dictionary<SlotKey, List<SwarmTask>>();
        foreach (var task in view.Tasks.OfService(service.Id))
        {
            var isOfEarlierRun = isJob && (task.JobIteration?.Index ?? 0) != service.Iteration();
            if (isOfEarlierRun || (task.DesiredState >= TaskState.Remove && !task.IsServing()))
            {
                continue;
            }

            var key = SlotKey.Of(task, isPerNode);
            if (!slots.TryGetValue(key, out var tasks))
            {
                tasks = new List<SwarmTask>(1);
                slots.Add(key, tasks);
            }

            tasks.Add(task);
        }

        return [.. slots.Select(slot => new SlotState(view, service, slot.Key, slot.Value))];
    }

    public static bool IsServer(Service service) =>
        ProxyItems.RoutesOf(service).Count > 0 || service.Spec.Endpoint?.Ports.Count > 0;

    public static bool HasUnresponsiveEngine(Node? node) =>
        node?.Status?.Conditions.Any(c => c.Type == NodeCondition.Types.Type.EngineUnresponsive) == true;

    /// <summary>
    /// Its task is pending while the one before it stops, or has stopped after that time: in an update, it needs that
    /// one's ports or memory.
    /// </summary>
    public bool WaitsForPredecessor(DateTimeOffset stoppedAfter)
    {
        var current = Current;
        if (!current.IsWanted() || current.Observed() >= TaskState.Assigned)
        {
            return false;
        }

        var replaced = tasks.Where(task => !task.IsWanted() && !task.HasEndedItself() && IsKnown(task));
        return replaced.Any(task => !task.HasEnded() || task.StateTime() > stoppedAfter);
    }

    /// <summary>Why it is not ready, if that is more than a task that starts; else null.</summary>
    public string? Obstacle()
    {
        var task = Current;
        var node = view.Find<Node>(task.NodeId);
        if (task.NodeId.Length > 0 && TaskFacts.IsDown(node))
        {
            return $"node {view.NodeName(task.NodeId)} is down";
        }

        if (task.IsWanted() && !task.HasEnded() && WaitOf(task, node) is { } wait)
        {
            return wait;
        }

        if (!task.IsWanted() && task.HasEnded() && !task.Status.EndedByManager && IsCurrentSpec(task))
        {
            return $"its task has ended, and the restart policy starts no other{LastFailure()}";
        }

        return LastFailure() is { Length: > 0 } failure ? $"its task has failed{failure}" : null;
    }

    /// <summary>What a task that starts is doing.</summary>
    public string Progress()
    {
        var task = Current;
        if (task.Observed() < TaskState.Assigned || task.HasEnded())
        {
            return "a task is waiting to be scheduled";
        }

        var where = $"a task is still starting on {view.NodeName(task.NodeId)}";
        if (task.Status.ClosedPorts is { } closed)
        {
            return $"{where}: {closed.Describe()}";
        }

        return task.Status.Err.Length > 0 ? $"{where}{ProblemTexts.TaskError}{task.Status.Err}" : where;
    }

    /// <summary>The end of a cause, which tells the slot's last failure since it was ready; empty for none.</summary>
    public string LastFailure()
    {
        if (Current.Lifecycle() is { ConsecutiveFailures: > 0, LastExit: { } exit })
        {
            return $"; last exit: {exit.Describe()}";
        }

        var last = Newest(tasks.Where(task => task.HasEnded()));
        if (last is null || !last.HasFailed() || !IsCurrentSpec(last))
        {
            return "";
        }

        var error = last.Status.Err.Length > 0 ? last.Status.Err : "it exited with status 0";
        return $"{ProblemTexts.TaskError}{error}";
    }

    /// <summary>As <see cref="LastFailure"/>, for a slot that may be running again.</summary>
    public string LastCrash()
    {
        return Current.Lifecycle()?.LastExit is { } exit ? $"; last exit: {exit.Describe()}" : LastFailure();
    }

    private static SwarmTask? Newest(IEnumerable<SwarmTask> candidates) =>
        candidates.MaxBy(task => (task.Meta.CreatedAt, task.StateTime()));

    private static string? WaitOf(SwarmTask task, Node? node)
    {
        var isWaiting = task.Observed() < TaskState.Assigned || task.Status.WaitsForVolume;
        if (isWaiting && task.Status?.Err.Length > 0)
        {
            return task.Status.Err;
        }

        if (HasUnresponsiveEngine(node))
        {
            return $"the engine on {node!.DisplayName()} is not responding, so the state of its task is unknown";
        }

        return task.LivePhase() switch
        {
            Phase.Unhealthy => "its container fails its health check",
            Phase.Stopped => "its container was stopped outside the swarm",
            Phase.Paused => "its container is paused",
            _ => null,
        };
    }

    private bool IsKnown(SwarmTask task)
    {
        var node = view.Find<Node>(task.NodeId);
        return !TaskFacts.IsDown(node) && !HasUnresponsiveEngine(node);
    }

    private bool IsCurrentSpec(SwarmTask task) => NormalSpec.Equal(task.Spec, service.Spec.Task);
}

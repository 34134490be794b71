using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Checkers;

/// <summary>
/// An update never has more slots down than its parallelism allows (UPD-6): slots whose running task was stopped because its spec was out of date, and in which
/// nothing has run or come to an end since.
/// </summary>
internal sealed class UpdateBudgetChecker : IChecker
{
    private readonly Dictionary<string, Dictionary<(ulong Slot, string NodeId), string>> _down = [];

    public void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        var task = (now ?? old)!;
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || service.Spec.ModeCase is not (ServiceSpec.ModeOneofCase.Replicated or ServiceSpec.ModeOneofCase.Global))
        {
            return;
        }

        _down.TryAdd(service.Id, []);
        var down = _down[service.Id];
        var slot = service.Spec.ModeCase == ServiceSpec.ModeOneofCase.Global ? (0ul, task.NodeId) : (task.Slot, "");
        if (now is not null && old?.Status.State < TaskState.Running && now.Status.State >= TaskState.Running)
        {
            down.Remove(slot);
        }
        else if (old is { NodeId: "" } && now is { NodeId.Length: > 0, Slot: > 0 })
        {
            FollowDisplacement(state, now, down);
        }
        else if (now is { Lost: true } && old is { Lost: false })
        {
            Forget(state, service, down);
        }
        else if (old?.DesiredState <= TaskState.Running && now?.DesiredState > TaskState.Running)
        {
            // The slot of a lost task was down before, also if its node has just returned.
            var isStopped = old.DesiredState == TaskState.Running && now.DesiredState == TaskState.Shutdown
                && !old.Lost
                && now.Status.State == TaskState.Running && IsOutOfDate(state, service, now) && !IsServed(state, now);
            if (isStopped)
            {
                down[slot] = now.Id;
            }

            Forget(state, service, down);
            if (isStopped)
            {
                CheckBudget(service, down);
            }
        }
    }

    // A slot without a node may get the room that the update has freed. The two then change parts (UPD-31).
    private static void FollowDisplacement(
        ClusterState state, SwarmTask placed, Dictionary<(ulong Slot, string NodeId), string> down)
    {
        if (down.ContainsKey((placed.Slot, "")) || IsServed(state, placed))
        {
            return;
        }

        foreach (var (slot, stoppedId) in down)
        {
            var tasks = state.OfService(placed.ServiceId).Where(task => task.Slot == slot.Slot).ToList();
            var hasFreedTheNode = tasks.Exists(task => task.Id == stoppedId && task.NodeId == placed.NodeId);
            var hasNode = tasks.Exists(task => task.DesiredState <= TaskState.Running && task.NodeId.Length > 0);
            if (hasFreedTheNode && !hasNode)
            {
                down.Remove(slot);
                down[(placed.Slot, "")] = stoppedId;
                return;
            }
        }
    }

    private static void CheckBudget(Service service, Dictionary<(ulong Slot, string NodeId), string> down)
    {
        var isRollback = service.UpdateStatus?.State == UpdateStatus.Types.UpdateState.RollbackStarted;
        var parallelism = (isRollback ? service.Spec.Rollback : service.Spec.Update) is { } config ? config.Parallelism : 1;
        if (parallelism != 0 && (ulong)down.Count > parallelism)
        {
            throw new ViolationException(
                nameof(UpdateBudgetChecker),
                $"{down.Count} tasks of {service.Spec.Annotations.Name} are down because of an update that may stop {parallelism} at once: {string.Join(", ", down.Values)}");
        }
    }

    // Slots that are not wanted any more are not missed, and those on lost nodes are not down because of the update. Nor are they when they are wanted again: a
    // node that is paused before its new task reaches it has none until it is active, and gets that one at once, like a node that joins.
    private static void Forget(ClusterState state, Service service, Dictionary<(ulong Slot, string NodeId), string> down)
    {
        var wanted = state.OfService(service.Id).Where(t => t.DesiredState <= TaskState.Running && !t.Lost).ToList();
        foreach (var slot in down.Keys.Where(s => !wanted.Exists(t => s.NodeId.Length > 0 ? t.NodeId == s.NodeId : t.Slot == s.Slot)).ToList())
        {
            down.Remove(slot);
        }

        // The update skips a slot whose node has died under its stopping task, while no other takes it (UPD-31).
        foreach (var stopped in state.OfService(service.Id).Where(task => down.ContainsValue(task.Id)).ToList())
        {
            var isDown = state.Nodes.GetValueOrDefault(stopped.NodeId)?.Status.State == NodeStatus.Types.State.Down;
            if (isDown && !wanted.Exists(task => task.Slot == stopped.Slot && task.NodeId.Length > 0))
            {
                down.Remove((stopped.Slot, ""));
            }
        }
    }

    private static bool IsOutOfDate(ClusterState state, Service service, SwarmTask task) =>
        !task.Spec.Equals(service.Spec.Task) && state.Nodes.TryGetValue(task.NodeId, out var node)
        && node.Status.State == NodeStatus.Types.State.Ready && node.Spec.Availability != NodeSpec.Types.Availability.Drain;

    private static bool IsServed(ClusterState state, SwarmTask task) =>
        state.BesideInSlot(task).Any(t => t.DesiredState == TaskState.Running && t.Status.State == TaskState.Running);
}

using SwarmOrleans.Contracts;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// Moves a replicated service's tasks off draining nodes in the order and at the parallelism of its updates; a slot's turn ends when it runs elsewhere. A
/// drain by force is the restart step's, which moves all at once as SwarmKit does (NOD-1).
/// A task keeps running while its stop would leave too few replicas ready (NOD-4).
/// </summary>
internal static class DrainStep
{
    /// <summary>Begins what may begin now; true when a task was moved.</summary>
    public static bool Run(Workspace work, List<SlotView> slots)
    {
        var hasMoved = false;
        var moving = work.Progress.MovingSlots.Count == 0 ? [] : Moving(work, slots.Select(s => s.Key).ToHashSet());
        var config = work.Service.Spec.Update ?? new UpdateConfig { Parallelism = 1 };

        // A replacement without capacity stops blocking the drain once the order is stop-first.
        _ = moving.RemoveWhere(k => config.Order != Order.StartFirst && OverlapStep.WaitsForCapacity(work, k));
        var busy = moving.Count + work.Moves.All.Count(m => !moving.Contains(SlotKey.Numbered(m.Slot)))
            + (work.Progress.Update?.Slots.Count(s => s.SettledAt is null && !moving.Contains(SlotKey.Numbered(s.Slot_))) ?? 0);
        var minimum = new ReadyMinimum(work);
        var leaving = slots.Select(slot => TaskToMove(work, slot.Key, config.Order == Order.StartFirst));
        foreach (var task in leaving.OfType<SwarmTask>().OrderBy(task => task.IsServing()))
        {
            // A task that is not running yet can stop at once, but its slot then counts as moving.
            var key = work.KeyOf(task);
            var isRunning = task.IsServing();
            if (isRunning && config.Parallelism != 0 && (ulong)busy >= config.Parallelism)
            {
                continue;
            }

            if (StopsReadyTask(work, task) && !minimum.TryStop(key))
            {
                continue;
            }

            Move(work, task);
            var wasMoving = !moving.Add(key);
            hasMoved = true;
            busy += isRunning || !wasMoving ? 1 : 0;
        }

        work.Progress.MovingSlots.Clear();
        work.Progress.MovingSlots.AddRange(moving.Select(k => k.Slot).Order());
        return hasMoved;
    }

    /// <summary>The tasks that stay on draining nodes because of the service's minimum of ready replicas.</summary>
    public static List<SwarmTask> WaitingForMinimum(Workspace work)
    {
        if (work.Service.Spec.MinReady == 0)
        {
            return [];
        }

        var minimum = new ReadyMinimum(work);
        var waiting = new List<SwarmTask>();
        foreach (var key in work.Slots)
        {
            var task = TaskToMove(work, key, work.Service.Spec.Update?.Order == Order.StartFirst);
            if (task is not null && !task.IsCanary() && StopsReadyTask(work, task) && !minimum.AllowsStop(key))
            {
                waiting.Add(task);
            }
        }

        return waiting;
    }

    /// <summary>Whether a drain without force lets the task run until its replacement is ready.</summary>
    public static bool StartsFirst(Workspace work, SwarmTask task) =>
        work.Service.Spec.Update?.Order == Order.StartFirst && RestartStep.IsDue(work, task);

    // A move stops all tasks that the slot has on draining nodes.
    private static bool StopsReadyTask(Workspace work, SwarmTask task) =>
        work.InSlot(work.KeyOf(task)).Any(t => t.IsWanted() && t.IsServing() && TaskFacts.IsDraining(work.NodeOf(t)))
        && !StartsFirst(work, task);

    private static HashSet<SlotKey> Moving(Workspace work, HashSet<SlotKey> present) =>
        [.. work.Progress.MovingSlots.Select(SlotKey.Numbered).Where(k => present.Contains(k) && IsInProgress(work, k))];

    // A task that has to leave, unless another is on its way already.
    private static SwarmTask? TaskToMove(Workspace work, SlotKey key, bool isStartFirst)
    {
        SwarmTask? leaving = null;
        foreach (var task in work.InSlot(key))
        {
            if (task.IsWanted() && TaskFacts.IsDraining(work.NodeOf(task)) && (leaving is null || task.Observed() > leaving.Observed()))
            {
                leaving = task;
            }
        }

        return leaving is null || (OverlapStep.HasStaying(work, key) && (isStartFirst || !OverlapStep.WaitsForCapacity(work, key))) ? null : leaving;
    }

    private static bool IsInProgress(Workspace work, SlotKey key)
    {
        var elsewhere = Array.FindAll(work.InSlot(key), t => t.IsWanted() && !TaskFacts.IsDraining(work.NodeOf(t)));
        return Array.Exists(elsewhere, t => t.Observed() != TaskState.Running)
            && !Array.Exists(elsewhere, t => t.Observed() == TaskState.Running && OverlapStep.IsStaying(work, t));
    }

    private static void Move(Workspace work, SwarmTask task)
    {
        var key = work.KeyOf(task);
        var isDue = RestartStep.IsDue(work, task);
        var keepsRunning = StartsFirst(work, task);
        var reason = $"{TaskReasons.NodeName(work, task)} is being drained";
        if (!keepsRunning && OverlapStep.NextWithoutNode(work, key) is { } next)
        {
            work.Stop(next, TaskState.Shutdown, reason);
        }

        foreach (var leaving in work.InSlot(key).Where(t => TaskFacts.IsDraining(work.NodeOf(t))))
        {
            if (!keepsRunning || !leaving.IsServing())
            {
                work.Stop(leaving, TaskState.Shutdown, reason);
            }
        }

        if (isDue)
        {
            _ = keepsRunning ? work.Create(key, work.Goal, reason) : StartStep.Create(work, key, reason);
        }
    }
}

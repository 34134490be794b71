using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Nodes;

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
        var updating = (work.Progress.Update?.Slots ?? []).Where(s => s is { SettledAt: null, Skipped: false });
        var busy = moving.Count + work.Moves.All.Count(m => !moving.Contains(SlotKey.Numbered(m.Slot)))
            + updating.Count(s => !moving.Contains(SlotKey.Numbered(s.Slot_)))
            + CountPulling(work, slots);
        var minimum = new ReadyMinimum(work);
        var leaving = slots.Select(slot => DrainFacts.TaskToMove(work, slot.Key, config.Order == Order.StartFirst));
        foreach (var task in leaving.OfType<SwarmTask>().OrderBy(task => task.IsServing()))
        {
            // A task that is not running yet can stop at once, but its slot then counts as moving.
            var key = work.KeyOf(task);
            var isRunning = task.IsServing();
            if (isRunning && config.Parallelism != 0 && (ulong)busy >= config.Parallelism)
            {
                continue;
            }

            if (DrainFacts.StopsReadyTask(work, task) && !minimum.TryStop(key))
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

    // An update has given these slots their turn, and stops their tasks as soon as the new image is pulled.
    private static int CountPulling(Workspace work, List<SlotView> slots)
    {
        var isUpdating = work.Service.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted;
        return isUpdating ? slots.Count(slot => Array.Exists(work.InSlot(slot.Key), IsPulling)) : 0;

        static bool IsPulling(SwarmTask task) => task.Prefetch is not null && task.IsWanted() && task.IsServing();
    }

    private static HashSet<SlotKey> Moving(Workspace work, HashSet<SlotKey> present) =>
        [.. work.Progress.MovingSlots.Select(SlotKey.Numbered).Where(k => present.Contains(k) && IsInProgress(work, k))];

    private static bool IsInProgress(Workspace work, SlotKey key)
    {
        var elsewhere = Array.FindAll(work.InSlot(key), t => t.IsWanted() && !TaskFacts.IsDraining(work.NodeOf(t)));
        return Array.Exists(elsewhere, t => t.Observed() != TaskState.Running)
            && !Array.Exists(elsewhere, t => t.Observed() == TaskState.Running && OverlapStep.IsStaying(work, t));
    }

    private static void Move(Workspace work, SwarmTask task)
    {
        var key = work.KeyOf(task);
        var isDue = RestartPolicies.IsDue(work, task);
        var keepsRunning = DrainFacts.StartsFirst(work, task);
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

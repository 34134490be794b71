using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Slot = SwarmOrleans.Contracts.UpdateRun.Types.Slot;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Follows the tasks that a run made, and says when too many of them have failed (UPD-11 to UPD-13).</summary>
internal static class UpdateWatch
{
    // No event tells a service that another one of its release has become ready.
    private static readonly TimeSpan PeerRecheck = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a task must run to count as successful (UPD-5): the monitor period, but at least the update delay, because a failure between the two would
    /// not be counted.
    /// </summary>
    public static TimeSpan Monitor(UpdateConfig config)
    {
        // A spec that version 0.6.0 has stored has that version's default.
        var monitor = (config.Defaults?.Monitor == true ? null : config.Monitor).Or(RolloutRules.DefaultMonitor);
        var delay = config.Delay.Or(TimeSpan.Zero);
        return monitor > delay ? monitor : delay;
    }

    /// <summary>Notes what has become of the slots that had their turn.</summary>
    public static void Observe(Workspace work, ProgressIndex<SlotKey, Slot> slots, UpdateConfig config, bool isPaused)
    {
        var countsUntilEnd = RolloutRules.CountsUntilEnd(work.Service, config);
        foreach (var slot in slots.All.Where(slot => !slot.Skipped))
        {
            var task = work.Find(slot.TaskId);
            if (!isPaused && IsResumedWhileUpgrading(work, slot, task))
            {
                slot.Created = true;
                slot.Overdue = false;
                slot.StartedAt = null;
                slot.SettledAt = null;
            }

            if (slot.SettledAt is null)
            {
                slot.StartedAt ??= work.Timestamp;
                Settle(work, slot, task, isPaused ? TimeSpan.Zero : config.ProgressDeadline.Or(TimeSpan.Zero));
            }
            else if (slot.Created && !slot.Failed && task is not null && HasFailed(work, task)
                && (countsUntilEnd || task.StateTime() - slot.SettledAt.ToDateTimeOffset() <= Monitor(config)))
            {
                slot.Failed = true;
            }
        }
    }

    /// <summary>While a hold keeps tasks from starting, their progress deadline waits, and then starts anew.</summary>
    public static void SuspendDeadlines(Workspace work)
    {
        foreach (var slot in work.Progress.Update?.Slots.Where(slot => slot.SettledAt is null) ?? [])
        {
            slot.StartedAt = null;
        }
    }

    /// <summary>The slot that was one failure too many; null while there are not too many.</summary>
    public static Slot? FailureToActOn(UpdateRun run, ProgressIndex<SlotKey, Slot> slots, UpdateConfig config)
    {
        if (config.FailureAction == UpdateConfig.Types.FailureAction.Continue)
        {
            return null;
        }

        var failed = slots.All.Where(s => s.Failed).ToList();
        return failed.Count > 0 && failed.Count / (float)run.Total > config.MaxFailureRatio ? failed[^1] : null;
    }

    private static bool HasFailed(Workspace work, SwarmTask task)
    {
        if (ExcusedExits.HasCrashed(work, task))
        {
            return true;
        }

        if (task.IsUnhealthy() && SlowStarts.IsTolerated(work, task))
        {
            work.Wake(work.Now + PeerRecheck);
            return false;
        }

        return task.IsUnhealthy();
    }

    // It gets another deadline, so that the update neither completes nor stops the next replica meanwhile.
    private static bool IsResumedWhileUpgrading(Workspace work, Slot slot, SwarmTask? task) =>
        slot is { Overdue: true, Failed: false }
        && task is not null
        && SlowStarts.MayBeUpgrading(task)
        && SlowStartMarks.HasDefaultRollback(work.Service);

    // With start-first, even exit status 0 is a failure if it leaves the outdated task running.
    private static bool EndedBeforeItsPredecessor(Workspace work, SwarmTask task)
    {
        return task.HasEndedItself() && !IsReplacedWithExcuse(work, task) && Array.Exists(
            work.InSlot(work.KeyOf(task)),
            other => other.IsWanted() && other.Observed() == TaskState.Running && work.IsDirty(other));
    }

    private static bool IsReplacedWithExcuse(Workspace work, SwarmTask task) =>
        task.HasFailed() && ExcusedExits.Cover(work, task);

    private static void Settle(Workspace work, Slot slot, SwarmTask? task, TimeSpan deadline)
    {
        var hasFailed = task is not null && (HasFailed(work, task) || EndedBeforeItsPredecessor(work, task));
        if (task is null || (!task.IsWanted() && !hasFailed))
        {
            // The task lost its node or was deleted: follow its replacement, if any.
            var successor = OverlapStep.Best(work, work.InSlot(new SlotKey(slot.Slot_, slot.NodeId)));
            slot.TaskId = successor?.Id ?? slot.TaskId;
            slot.SettledAt = successor is null ? work.Timestamp : null;
        }
        else if ((task.HasEnded() && !IsReplacedWithExcuse(work, task))
            || (task.IsServing() && !task.AwaitsTest)
            || task.HasExitedCleanly()
            || (hasFailed && slot.Created))
        {
            slot.SettledAt = work.Timestamp;
            slot.Failed = slot.Created && hasFailed;
        }
        else if (deadline > TimeSpan.Zero)
        {
            var old = new Predecessors(work, (work.Progress.Update.StartedAt ?? slot.StartedAt).ToDateTimeOffset());
            var since = old.VacatedAt(task, slot.StartedAt.ToDateTimeOffset());

            // Stored, because the history may drop the old task.
            slot.StartedAt = since.ToTimestamp();
            var due = since + old.GraceBefore(task) + deadline;
            if (due > work.Now)
            {
                work.Wake(due);
                return;
            }

            slot.SettledAt = work.Timestamp;
            slot.Failed = slot.Overdue = true;
        }
    }
}

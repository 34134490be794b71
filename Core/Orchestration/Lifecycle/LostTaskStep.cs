using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>
/// Keeps the tasks of a DOWN node desired to run, so that they continue if it returns before they are replaced (NOD-3).
/// The other steps see a lost task as stopped. The placement of its replacement is what stops it.
/// </summary>
internal static class LostTaskStep
{
    /// <summary>Lets lost tasks continue whose node has returned, and stops those that must not.</summary>
    public static void Run(Workspace work)
    {
        foreach (var task in work.Tasks)
        {
            if (task.Lost)
            {
                Review(work, task);
            }
        }
    }

    /// <summary>Stops a task, or only marks it as lost if its node is DOWN and it could continue there.</summary>
    public static void StopOrMark(Workspace work, SwarmTask task, string reason)
    {
        var isOnNode = task.Observed() is >= TaskState.Assigned and <= TaskState.Running;
        var isLost = isOnNode && work.NodeOf(task) is not null && work.IsLost(task);
        if (isLost && !task.Lost)
        {
            work.NoteStop(task, reason);
            work.Edit(task).Lost = true;
        }

        if (!isLost || !CanContinue(work, task))
        {
            work.Stop(task, TaskState.Shutdown, reason);
        }
    }

    private static void Review(Workspace work, SwarmTask task)
    {
        var canContinue = CanContinue(work, task);
        if (!canContinue)
        {
            work.Stop(task, TaskState.Shutdown, "it was lost, and cannot continue");
        }

        if (work.IsLost(task))
        {
            return;
        }

        var returned = work.Edit(task);
        returned.Lost = false;
        returned.ReturnedAt = work.Timestamp;
        if (canContinue)
        {
            work.Notes.Add("a lost task continues: its node has returned");
            foreach (var replacement in ReplacementsOf(work, task))
            {
                work.Remove(replacement);
            }
        }
    }

    private static bool CanContinue(Workspace work, SwarmTask task)
    {
        if (task.DesiredState != work.Goal || task.HasEnded())
        {
            return false;
        }

        if (work.NodeOf(task) is null or { Spec.Availability: NodeSpec.Types.Availability.Drain })
        {
            return false;
        }

        // A paused update replaces nothing, and its spec may be the broken one.
        var isPaused = work.Service.UpdateStatus?.State is UpdateState.Paused or UpdateState.RollbackPaused;
        if (work.IsDirty(task) && !isPaused && work.Service.PlacementWait is null)
        {
            return false;
        }

        return !IsReplaced(work, task) && !work.HasLostItsClaim(task);
    }

    private static bool IsReplaced(Workspace work, SwarmTask task)
    {
        return ReplacementsOf(work, task).Any(other => other.Observed() >= TaskState.Assigned);
    }

    private static IEnumerable<SwarmTask> ReplacementsOf(Workspace work, SwarmTask task)
    {
        return work.InSlot(work.KeyOf(task))
            .Where(other => other.Id != task.Id && other.IsWanted() && JobFacts.IsCurrent(work, other));
    }
}

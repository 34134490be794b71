using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>
/// Replaces tasks whose volume an operation has locked, whatever their restart policy (VOL-6). The scheduler keeps the replacements pending until the lock is
/// released. A job's task may finish, unless its agent holds it back.
/// </summary>
internal static class EvictionStep
{
    private const string Reason = "an operation has locked its volume";

    /// <param name="work">The decision.</param>
    /// <param name="isLocked">Null while nothing is locked.</param>
    /// <param name="hold">What forbids replacements; null if nothing does.</param>
    public static void Run(Workspace work, Func<SwarmTask, bool>? isLocked, Hold? hold)
    {
        if (hold is null && !work.Service.IsJob())
        {
            ReplaceLost(work);
        }

        if (isLocked is null)
        {
            return;
        }

        foreach (var task in work.Tasks.Where(task => MustLeave(work, task, hold) && isLocked(task)))
        {
            work.Stop(task, TaskState.Shutdown, Reason);
            if (work.Service.IsStopped())
            {
                work.Edit(task).StopTimeout = work.Service.Command.StopTimeout;
            }

            if (hold is null && !Array.Exists(work.InSlot(work.KeyOf(task)), t => t.IsWanted()))
            {
                StartStep.Inherit(work, StartStep.Create(work, work.KeyOf(task), Reason), task);
            }
        }
    }

    // An operator has given the slot its data on another node, which no restart policy may keep it from.
    private static void ReplaceLost(Workspace work)
    {
        foreach (var task in work.Tasks.Where(task => task is { Lost: true, DesiredState: TaskState.Shutdown }))
        {
            var key = work.KeyOf(task);
            var slot = work.InSlot(key);
            var isLast = !Array.Exists(slot, other => other.IsWanted()) && SlotView.Newest(slot)?.Id == task.Id;
            if (isLast && !task.IsCanary() && work.HasLostItsClaim(task))
            {
                StartStep.Create(work, key, "the data of a lost task is on another node now");
            }
        }
    }

    private static bool MustLeave(Workspace work, SwarmTask task, Hold? hold)
    {
        // A recovery does not wait for a job, whose node may never report again.
        var mayFinish = work.Service.IsJob() && !task.Status.WaitsForVolume && hold?.Kind != Hold.Types.Kind.Recovery;
        if (mayFinish || task.IsSuspended)
        {
            return false;
        }

        // Under a hold, no other step gives up the tasks that are lost or have ended.
        return hold is null
            ? task.IsWanted() && task.Observed() is >= TaskState.Assigned and <= TaskState.Running
            : task.DesiredState < TaskState.Shutdown;
    }
}

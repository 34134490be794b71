using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// Replaces tasks whose volume an operation has locked, whatever their restart policy (VOL-6). The scheduler keeps the replacements pending until the lock is
/// released. A job's task may finish, unless its agent holds it back.
/// </summary>
internal static class EvictionStep
{
    public static void Run(Workspace work, Func<SwarmTask, bool>? isLocked)
    {
        if (isLocked is null)
        {
            return;
        }

        foreach (var task in work.Tasks.Where(t => t.IsWanted() && t.Observed() is >= TaskState.Assigned and <= TaskState.Running && isLocked(t)))
        {
            if (work.Service.IsJob() && !task.Status.WaitsForVolume)
            {
                continue;
            }

            work.SetDesired(task, TaskState.Shutdown);
            if (!Array.Exists(work.InSlot(work.KeyOf(task)), t => t.IsWanted()))
            {
                StartStep.Create(work, work.KeyOf(task));
            }
        }
    }
}

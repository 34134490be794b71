using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Has agents stop, and keep, the containers whose volumes a backup reads (VOL-6).</summary>
internal static class SuspensionStep
{
    private const uint Level = 2;

    public static void Run(Workspace work, Func<SwarmTask, bool> isBeingBackedUp)
    {
        foreach (var task in work.Tasks.Where(task => task.IsSuspended || work.UsesLockedVolume?.Invoke(task) == true))
        {
            var suspends = isBeingBackedUp(task) && CanSuspend(task, work.NodeOf(task));
            if (task.IsSuspended != suspends)
            {
                work.Edit(task).IsSuspended = suspends;
            }
        }
    }

    /// <summary>Any other task is replaced instead.</summary>
    public static bool CanSuspend(SwarmTask task, Node? node)
    {
        var hasRun = task.Observed() == TaskState.Running || task.LivePhase() is not null;
        return hasRun && task.IsWanted() && task.JobIteration is null && node.Level() >= Level;
    }
}

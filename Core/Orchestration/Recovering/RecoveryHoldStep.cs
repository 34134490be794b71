using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// Keeps a service from creating tasks until a recovery releases it. Those that survive keep running (BAK-7).
/// </summary>
internal static class RecoveryHoldStep
{
    /// <summary>False while the service is held: no other step may create or start a task then.</summary>
    public static bool Run(Workspace work, Func<SwarmTask, bool>? usesLockedVolume)
    {
        if (work.Service.RecoveryHold.Length == 0)
        {
            return true;
        }

        var blocking = work.Tasks.Where(task => task.IsWanted() && usesLockedVolume?.Invoke(task) == true).ToList();
        foreach (var task in blocking)
        {
            work.SetDesired(task, TaskState.Shutdown);
        }

        return false;
    }
}

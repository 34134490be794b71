using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>Turns a pending start into a start command once its dependencies are met (DEP-5).</summary>
internal static class PendingStartStep
{
    public static void Run(Workspace work, Func<string, ServiceInput?> findService)
    {
        if (work.Service.PendingStart is not { } start)
        {
            return;
        }

        if (work.Service.Command?.Sequence >= start.Sequence || IsUp(work))
        {
            work.EditService().PendingStart = null;
            return;
        }

        // A start during a held rollout would start the previous spec.
        if (work.Service.DependencyWait is not null)
        {
            return;
        }

        var checks = start.Dependencies.Select(dependency => new DependencyCheck(dependency, work) { IsStart = true });
        var wait = DependencyCheck.FirstUnmet(checks, findService);
        if (wait is null)
        {
            StartOrder.StartNow(work.EditService());
        }
        else if (!wait.Equals(start.Wait))
        {
            work.EditService().PendingStart.Wait = wait;
        }
    }

    private static bool IsUp(Workspace work) =>
        !work.Service.IsStopped()
        && ServiceAssessor.Assess(work).Slots.All(slot => slot.Task.IsWanted() && slot.Task.HasLiveContainer());
}

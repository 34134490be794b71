using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>Keeps the readiness checks of tasks current, since their label can change without replacing them.</summary>
internal static class ReadinessStep
{
    public static void Run(Workspace work)
    {
        var check = ReadinessLabel.Of(work.Service.Spec);
        if (check is not null)
        {
            work.Progress.HasListened |= work.Tasks.Any(task => task.Status.HasListened);

            // Version 0.6.0 has made every check optional. A task that replaces one of those must still get ready.
            check.IsOptional |= work.Tasks.Any(task => task.Readiness is { IsOptional: true } && !work.IsDirty(task));
            check.IsOptional &= !work.Progress.HasListened;
            check.ReachesData |= work.Dependencies.Exists(other => SlowStartMarks.HasData(other.Spec.Task));
        }
        else
        {
            check = work.Service.Rollout?.BackendCheck;
        }

        foreach (var task in work.Tasks)
        {
            if (Equals(task.Readiness, check) || task.DesiredState >= TaskState.Shutdown || task.HasEnded())
            {
                continue;
            }

            // A task from before the label shows whether the service listens at all.
            var isWitness = check is { IsOptional: true } && task.Readiness is null && task.IsServing();
            var isStable = work.Service.Canary is not null && !task.IsCanary();
            if (isWitness || !(isStable || work.IsDirty(task)))
            {
                work.Edit(task).Readiness = check;
            }
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>Decides which new tasks may start slowly, because they may upgrade data (REL-9). Pure.</summary>
internal static class SlowStartMarks
{
    /// <summary>Whether a new task is one to tolerate, which its agent would stop when it is unhealthy.</summary>
    public static bool NeedsMark(Workspace work, SwarmTask task) =>
        HasDefaultRollback(work.Service)
        && !task.Spec.RestartsInPlace()
        && (work.Progress.Update is { Done: false } || task.IsCanary())
        && ReachesData(work, task);

    /// <summary>Whether a new task's rollback could start another image on its data (REL-30).</summary>
    public static bool MayUpgradeData(Workspace work, SwarmTask task)
    {
        if (work.Progress.Update is not { Done: false } || !DataMounts.Of(task.Spec).Any())
        {
            return false;
        }

        var previous = work.Service.PreviousSpec?.Task?.Container;
        var followsFailure = work.Progress.Revisions is [.., { IsUnfinished: true }, _];
        return previous is not null && (previous.Image != task.Spec.Container.Image || followsFailure);
    }

    /// <summary>Whether the present failure action is the managers' choice, or yields to a readiness check.</summary>
    public static bool HasDefaultRollback(Service service)
    {
        var isRollback = service.UpdateStatus?.State is State.RollbackStarted or State.RollbackPaused;
        var yields = service.Spec.Update?.Defaults?.FailureAction == true
            || service.Rollout?.Backend?.FailureAction == true
            || ReadinessLabel.Of(service.Spec) is not null;
        return yields && (!isRollback || service.Spec.Rollback is null);
    }

    public static bool HasData(SwarmTask task) => task.Readiness?.ReachesData == true || HasData(task.Spec);

    public static bool HasData(TaskSpec? spec) => spec?.Container?.Mounts.Any(UpdateOrders.IsWritableVolume) == true;

    public static bool ReachesData(Workspace work, SwarmTask task) =>
        HasData(task) || work.Dependencies.Exists(dependency => HasData(dependency.Spec.Task));
}

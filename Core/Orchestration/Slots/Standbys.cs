using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>Decides which old task stays until its service's own verdict (REL-16). Pure.</summary>
internal static class Standbys
{
    /// <summary>The update is not one that goes on whatever fails.</summary>
    public static bool ActsOnFailure(Service service) =>
        RolloutRules.ConfigOf(service) is { FailureAction: not FailureAction.Continue, MaxFailureRatio: < 1 };

    /// <summary>Proxies would send the visitors to this task while the new ones fail, if it is outdated.</summary>
    public static bool IsOfBaseline(Service service, SwarmTask task) =>
        RequestVerdicts.Of(service) is { Diverts: true, HasWorked: false } verdict
        && verdict.State is State.Watching or State.Failing or State.Failed
        && !task.AwaitsTest
        && verdict.BaselineVersions.Contains(task.SpecVersion?.Index ?? 0)
        && task.DesiredState == TaskState.Running
        && service.Canary is null
        && ActsOnFailure(service);

    /// <summary>Whether a task that has been replaced becomes the standby. It is the last of its version.</summary>
    public static bool Keeps(Workspace work, SwarmTask task)
    {
        var config = RolloutRules.ConfigOf(work.Service);
        return config is { Defaults.Order: true, Order: UpdateConfig.Types.UpdateOrder.StartFirst }
            && CanTakeOver(work, task)
            && !SlowStartMarks.HasData(task.Spec)
            && work.Standbys.Count == 0
            && !work.Tasks.Any(other => other.Id != task.Id && CanTakeOver(work, other));
    }

    private static bool CanTakeOver(Workspace work, SwarmTask task) =>
        IsOfBaseline(work.Service, task)
        && task.IsServing()
        && !task.Lost
        && work.IsDirty(task)
        && !TaskFacts.IsInvalid(work.NodeOf(task));
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>
/// Cancels the waiting rollout of a Compose service whose dependency was rolled back automatically (DEP-4). It would
/// block every start, and begin with any later change of that dependency.
/// </summary>
internal static class HeldRollouts
{
    public static bool TryCancel(Workspace work, Func<string, ServiceInput?> findService)
    {
        var held = work.Service;
        return held.Spec.DependsOn.FirstOrDefault(WasRolledBack) is { } dependency
            && TryCancel(work, $"its dependency {dependency.Service} was rolled back");

        bool WasRolledBack(ServiceDependency other) =>
            !other.Optional
            && findService(other.Service)?.Service is { Rollout.Failure.Length: > 0 } failed
            && (failed.SpecVersion?.Index ?? 0) < held.DependencyWait.SpecVersions.GetValueOrDefault(other.Service);
    }

    /// <summary>Gives a service its previous spec back, when the new one has replaced no task.</summary>
    public static bool TryCancel(Workspace work, string cause)
    {
        var held = work.Service;
        var canGoBack = held is { Rollout.Rule: RolloutStatus.Types.Rule.Release, PreviousSpec.Task.Project: not null }
            && !RevisionChoice.IsPreviousUnfinished(held, work.Progress.Revisions);
        if (!canGoBack || work.FindRouteConflict(held.PreviousSpec) is not null)
        {
            return false;
        }

        var service = work.EditService();
        RestorePrevious(service, work.Tasks);
        RolloutRules.NoteFailure(service, cause, taskId: "");
        service.UpdateStatus = new UpdateStatus
        {
            State = UpdateStatus.Types.UpdateState.RollbackCompleted,
            StartedAt = work.Timestamp,
            CompletedAt = work.Timestamp,
            Message = $"update cancelled: {cause}",
        };
        return true;
    }

    /// <summary>Makes a waiting service that is not frozen what it was before its update. No job runs again.</summary>
    public static void RestorePrevious(Service service, IEnumerable<SwarmTask> tasks)
    {
        service.Spec = RouteProtection.KeepIn(service.PreviousSpec, service.Spec);
        service.SpecVersion = service.PreviousSpecVersion;
        service.PreviousSpec = null;
        service.PreviousSpecVersion = null;
        service.DependencyWait = null;
        service.Canary = null;
        if (service.Spec.Schedule is null)
        {
            var last = tasks.Select(task => task.JobIteration?.Index ?? 0).DefaultIfEmpty().Max();
            service.JobStatus?.JobIteration = new ObjectVersion { Index = last };
            service.ScheduleStatus = null;
        }
        else
        {
            service.ScheduleStatus ??= new ScheduleStatus { HandledUntil = service.Meta.UpdatedAt };
        }
    }
}

using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// A migration or job whose spec a rollback has restored gets no task, and counts as completed, until it is changed or
/// started (REL-11). An attempt that is running may finish.
/// </summary>
internal static class SkippedRuns
{
    private const string Reason = "a rollback skips this run";

    /// <summary>The hold lasts while a later spec waits for its dependencies, or the restored one would run.</summary>
    public static bool IsHeld(Service service)
    {
        if (service.SkippedRun is not { } skipped)
        {
            return false;
        }

        var isStarted = service.Command?.Sequence > skipped.CommandSequence && !service.IsStopped();
        var isChanged = (service.SpecVersion?.Index ?? 0) != skipped.SpecVersion && service.DependencyWait is null;
        return skipped.RemovesService || !(isStarted || isChanged);
    }

    public static bool CountsAsCompleted(Service service) => IsHeld(service) && service.Wait() is null;

    /// <summary>Its process runs, as far as is known.</summary>
    public static bool IsRunning(SwarmTask task) =>
        task.DesiredState < TaskState.Shutdown
        && task.Status is { State: TaskState.Starting or TaskState.Running, WaitsForVolume: false }
        && task.LivePhase() is not (Phase.Restarting or Phase.Stopped);

    /// <summary>Keeps the hold through an update that would not run a completed service again either.</summary>
    public static void Carry(Service? stored, Service next, bool isRollback)
    {
        if (stored?.SkippedRun is not { RemovesService: false } || isRollback)
        {
            next.SkippedRun = null;
            return;
        }

        var isSame = RolloutRules.HaveSameTasks(stored.Spec, next.Spec)
            && Equals(stored.Spec.Replicated, next.Spec.Replicated);
        if (isSame && CountsAsCompleted(stored) && !next.IsJob())
        {
            next.SkippedRun.SpecVersion = next.SpecVersion.Index;
        }
    }

    public static void Run(Workspace work)
    {
        if (work.Service.SkippedRun is not { } skipped)
        {
            return;
        }

        if (!IsHeld(work.Service))
        {
            work.EditService().SkippedRun = null;
            return;
        }

        work.Progress.Update = null;
        work.Progress.Revisions.FirstOrDefault(r => r.SpecVersion.Index == skipped.SpecVersion)?.IsUnfinished = false;
        foreach (var task in work.Tasks.Where(task => task.DesiredState < TaskState.Shutdown))
        {
            EndAttempts(work, task);
        }

        if (skipped.RemovesService && !work.Tasks.Any(IsRunning))
        {
            RemovalStep.Mark(work.EditService());
        }
    }

    /// <summary>Its slots keep their last tasks, whose outcome no longer counts.</summary>
    public static void Apply(ServiceAssessment assessment)
    {
        if (!CountsAsCompleted(assessment.Service))
        {
            return;
        }

        assessment.Desired = (ulong)assessment.Slots.Count;
        foreach (var slot in assessment.Slots)
        {
            slot.IsOutdated = false;
            slot.FollowsFailure = false;
            slot.Failures.Clear();
            if (!IsRunning(slot.Task))
            {
                slot.Phase = SlotPhase.Completed;
                slot.Obstacle = SlotObstacle.None;
                slot.HasStarted = true;
                slot.IsFinal = true;
            }
        }
    }

    private static void EndAttempts(Workspace work, SwarmTask task)
    {
        if (task.Observed() == TaskState.Complete && work.Service.IsJob())
        {
            return;
        }

        if (!IsRunning(task))
        {
            work.Stop(task, TaskState.Shutdown, Reason);
        }
        else if (TaskFacts.HasLostItsTasks(work.NodeOf(task)))
        {
            LostTaskStep.StopOrMark(work, task, Reason);
        }
        else if (task.Condition() == RestartPolicy.Types.RestartCondition.OnFailure)
        {
            // Its agent would restart it in place before a stop could arrive.
            work.Edit(task).Spec.Restart.Condition = RestartPolicy.Types.RestartCondition.None;
        }
    }
}

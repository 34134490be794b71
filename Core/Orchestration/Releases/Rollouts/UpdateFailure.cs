using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Images;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Action = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Slot = SwarmOrleans.Contracts.UpdateRun.Types.Slot;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Pauses a rollout, or rolls it back, when too many of its tasks fail (UPD-12).</summary>
internal static class UpdateFailure
{
    /// <summary>Precedes the reason in the message of an update that was to roll back.</summary>
    public const string NoRollback = "; cannot roll back to the previous spec: ";

    public static void Act(Workspace work, ProgressIndex<SlotKey, Slot> slots, UpdateConfig config, Slot failed)
    {
        var isRollback = work.Service.UpdateStatus?.State == State.RollbackStarted;
        if (isRollback && TryUndoRollback(work))
        {
            return;
        }

        var wantsRollback = !isRollback && config.FailureAction == Action.Rollback;
        NoteFailure(work, failed);
        if ((wantsRollback ? TryRollBack(work, CauseOf(work, failed)) : "") is { } obstacle)
        {
            Pause(work, slots, failed, obstacle);
        }
    }

    /// <summary>
    /// Returns to the spec of a database server, whatever the failure action: under a paused update, its next crash
    /// would bring the successor that cannot open its data (UPD-30).
    /// </summary>
    public static void KeepServer(Workspace work, ProgressIndex<SlotKey, Slot> slots, Slot refused)
    {
        work.Progress.RefusedSpec = work.Service.Spec;
        NoteFailure(work, refused);
        PrefetchStep.DropAll(work);
        var target = RollbackTarget.OfTask(work, work.Find(refused.TaskId)!);
        if (TryRollBack(work, target, CauseOf(refused)) is { } obstacle)
        {
            Pause(work, slots, refused, obstacle);
        }
    }

    /// <summary>The new tasks run, and fail their requests (REL-14).</summary>
    public static void ActOnRequests(Workspace work, ProgressIndex<SlotKey, Slot> slots, UpdateConfig config)
    {
        var task = work.Tasks.Where(t => t.IsWanted() && !work.IsDirty(t)).InTime().MaxBy(t => t.IsServing());
        RolloutRules.NoteFailure(work.EditService(), work.Service.RequestVerdict.Reason, task?.Id ?? "");
        Act(work, slots, config, new Slot { TaskId = task?.Id ?? "" });
    }

    public static void Pause(Workspace work, ProgressIndex<SlotKey, Slot> slots, Slot failed, string obstacle = "")
    {
        var isRollback = work.Service.UpdateStatus?.State == State.RollbackStarted;
        NoteFailure(work, failed);
        slots.RemoveWhere(s => s.PullError.Length > 0);
        PrefetchStep.DropAll(work);

        // A resumed update does not count these failures again, and retries the pulls.
        foreach (var slot in slots.All.Where(s => s.Failed))
        {
            slot.Failed = slot.Created = false;
        }

        var status = work.EditService().UpdateStatus;
        status.State = isRollback ? State.RollbackPaused : State.Paused;
        status.Message = $"{(isRollback ? "rollback" : "update")} paused {CauseOf(work, failed)}{obstacle}";
    }

    private static void NoteFailure(Workspace work, Slot failed)
    {
        if (failed.PullError.Length > 0)
        {
            // The task that the slot names is the old one, which still runs.
            RolloutRules.NoteFailure(work.EditService(), failed.PullError, taskId: "");
            return;
        }

        var task = work.Find(failed.TaskId);
        var cause = task is null ? "a new task has failed" : TaskFailures.Describe(task);
        if (failed.Overdue && task?.IsServing() == true && RequestVerdicts.FailsRequests(work.Service))
        {
            cause = work.Service.RequestVerdict.Reason;
        }
        else if (failed.Overdue && task?.LivePhase() != ContainerLifecycle.Types.Phase.Restarting)
        {
            var deadline = RolloutRules.ConfigOf(work.Service).ProgressDeadline.Or(TimeSpan.Zero);
            cause = TaskFailures.DescribeOverdue(task, deadline);
        }

        RolloutRules.NoteFailure(work.EditService(), cause, failed.TaskId);
    }

    private static string CauseOf(Workspace work, Slot failed) =>
        RequestVerdicts.HasFailed(work.Service) || (failed.Overdue && RequestVerdicts.FailsRequests(work.Service))
            ? $"since {work.Service.RequestVerdict.Reason}"
            : CauseOf(failed);

    private static string CauseOf(Slot failed) => failed.PullError.Length > 0 ? $"before stopping task {failed.TaskId}: {failed.PullError}"
        : failed.Overdue ? $"since task {failed.TaskId} did not run within the progress deadline"
        : $"due to failure or early termination of task {failed.TaskId}";

    // Null when it goes back, else why not.
    private static string? TryRollBack(Workspace work, string cause)
    {
        if (SlowStartMarks.HasDefaultRollback(work.Service) && SlowStarts.FindUpgrading(work) is { } upgrading)
        {
            var name = work.Service.Spec.Annotations.Name;
            return $"; {SlowStarts.DescribeChoices(upgrading, "resume the update", $"service rollback {name}")}";
        }

        if (work.FindRelease() is { } release && RollbackRules.MigrationObstacleOf(work, release) is { } obstacle)
        {
            return NoRollback + obstacle;
        }

        var target = RollbackTarget.Of(work.Service, work.Progress);
        var changes = target is null ? null : ChangedData.ObstacleOf(work, target.Spec);
        return changes is null ? TryRollBack(work, target, cause) : NoRollback + changes;
    }

    private static string? TryRollBack(Workspace work, RollbackTarget? target, string cause)
    {
        if (target is null)
        {
            return "; there is no previous spec to roll back to";
        }

        return SpecRestoration.Try(work, target, cause) is { } refusal ? NoRollback + refusal : null;
    }

    // The version that an automatic rollback restores has failed, so the working one that it was to replace stays.
    private static bool TryUndoRollback(Workspace work)
    {
        if (RequestVerdicts.Of(work.Service) is not { IsOfRollback: true } verdict
            || RollbackTarget.OfVersions(work, verdict.BaselineVersions) is not { } target)
        {
            return false;
        }

        var failure = RequestVerdicts.FailsRequests(work.Service) ? verdict.Reason : "its task has failed";
        var cause = $"the version before it no longer works: {failure}";
        if (SpecRestoration.Try(work, target, $"again, since {cause}") is not null)
        {
            return false;
        }

        work.EditService().RequestVerdict = null;
        work.Service.Rollout.KeptBecause = cause;
        return true;
    }
}

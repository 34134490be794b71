using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using ExitCause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// The thresholds of a release for the slots of a service that no update is monitoring. A new service may fail for a
/// minute, because many exit until their database is up (REL-2). Pure.
/// </summary>
internal sealed class SlotJudge(Workspace work, ReleasedService entry, DateTimeOffset releasedAt)
{
    private const ulong MaxLateFailures = 3;

    private static readonly TimeSpan StartAllowance = TimeSpan.FromMinutes(1);

    private readonly ServiceAssessment _assessment = ServiceAssessor.Assess(work);
    private readonly Predecessors _predecessors = new(work, releasedAt);
    private readonly DateTimeOffset _now = work.Now;
    private readonly DateTimeOffset _since = (entry.UnblockedAt ?? work.Timestamp).ToDateTimeOffset();

    /// <summary>Its tasks must exit with 0, not just run.</summary>
    public required bool MustComplete { get; init; }

    /// <summary>How long a task must have been ready.</summary>
    public required TimeSpan Monitor { get; init; }

    /// <summary>How long a task may take to become ready; zero for no limit.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>How long a task that must complete may run; zero for no limit.</summary>
    public required TimeSpan RunLimit { get; init; }

    public ServiceVerdict Decide()
    {
        var progress = MustComplete
            ? new RolloutProgress(_assessment)
            : RolloutProgress.AfterChange(_assessment, entry.Change == ReleasedService.Types.Change.None);
        var verdicts = progress.Slots.Select(Judge).ToList();
        if (verdicts.Find(verdict => verdict.Outcome == Outcome.Failed) is { } failure)
        {
            return failure;
        }

        if (verdicts.Exists(verdict => verdict.Outcome == Outcome.Running))
        {
            return ServiceVerdict.Pending;
        }

        if ((ulong)verdicts.Count >= progress.Wanted)
        {
            return ServiceVerdict.Succeeded with { Warning = progress.SkipWarning };
        }

        // The reconciler is about to create the missing tasks, unless it has no node for them or may not.
        var cannotCreate = _assessment.Holds.AgainstCreation() is not null || progress.Wanted is null;
        return cannotCreate ? UntilDeadline(_since, slot: null) : ServiceVerdict.Pending;
    }

    private static DateTimeOffset CreationOf(SwarmTask task) =>
        task.Meta?.CreatedAt?.ToDateTimeOffset() ?? DateTimeOffset.MinValue;

    private static ServiceVerdict KeepsFailing(SwarmTask task) =>
        ServiceVerdict.Failed($"{TaskFailures.Describe(task)}, and keeps failing", task);

    private ServiceVerdict Judge(SlotAssessment slot)
    {
        var task = slot.Task;
        if (slot.IsOutdated || AwaitsStart(slot) || (slot.IsStopped() && task.HasEnded()))
        {
            return UntilDeadline(_since, slot);
        }

        if (MustComplete && task.IsStopped() && task.Lifecycle()?.LastExit?.Cause == ExitCause.EngineRestart)
        {
            const string Reason = "a restart of its machine or engine has interrupted it; check what it has changed, "
                + "and deploy again to repeat it";
            return ServiceVerdict.Failed(Reason, task);
        }

        if (slot.Phase == SlotPhase.Completed)
        {
            var mustServe = !MustComplete && _assessment.Service.Spec.IsRouted();
            return mustServe ? ServiceVerdict.Failed("its task has exited with 0", task) : ServiceVerdict.Succeeded;
        }

        var failures = slot.Failures.Where(failed => failed.StateTime() >= releasedAt).ToList();
        failures.RemoveAll(failed => ExcusedExits.Cover(work, failed));
        if (FindFailure(slot, failures) is { } failure)
        {
            return failure;
        }

        var isReady = slot is { Phase: SlotPhase.Ready, Obstacle: SlotObstacle.None };
        if (isReady && MustComplete)
        {
            var isOverdue = RunLimit > TimeSpan.Zero && _now >= task.StateTime() + RunLimit;
            return isOverdue
                ? ServiceVerdict.Failed("it has not completed within its progress deadline", task)
                : ServiceVerdict.Pending;
        }

        if (isReady)
        {
            var isStable = (_now - task.StateTime() >= Monitor || task.HasExitedCleanly())
                && task.Lifecycle() is not { ConsecutiveFailures: > 0 };
            return isStable ? ServiceVerdict.Succeeded : ServiceVerdict.Pending;
        }

        if (failures is [.., var last])
        {
            var isOverdue = UntilDeadline(_since, slot).Outcome == Outcome.Failed;
            return isOverdue ? KeepsFailing(last) : ServiceVerdict.Pending;
        }

        // Its replacement will have a deadline of its own.
        var isAway = slot.Obstacle is SlotObstacle.NodeDown or SlotObstacle.Unconfirmed;
        var isLeaving = task.HasEnded() || !task.IsWanted() || isAway;
        if (isLeaving && !slot.IsFinal && _assessment.Holds.AgainstCreation() is null)
        {
            return ServiceVerdict.Pending;
        }

        var unreadySince = task.Observed() == TaskState.Running ? task.StateTime() : CreationOf(task);
        var since = _predecessors.VacatedAt(task, unreadySince < _since ? _since : unreadySince);
        return UntilDeadline(since + _predecessors.GraceBefore(task), slot);
    }

    private ServiceVerdict? FindFailure(SlotAssessment slot, List<SwarmTask> failures)
    {
        var task = slot.Task;
        if (slot.Obstacle == SlotObstacle.NotRestarted)
        {
            var cause = task.HasFailed() ? $"; {TaskFailures.Describe(task)}" : "";
            return ServiceVerdict.Failed($"its tasks are not restarted{cause}", task);
        }

        // The history drops the oldest tasks first.
        var last = failures.LastOrDefault() ?? task;
        if (slot.CannotStart(failures))
        {
            return ServiceVerdict.Failed("its tasks cannot start", last);
        }

        var allowanceEnd = _since + StartAllowance;
        var count = failures.Aggregate(task.FailureCount(), (sum, failed) => sum + Math.Max(1, failed.FailureCount()));
        var failsLate = slot.IsRestarting() ? _now > allowanceEnd : failures.Exists(t => t.StateTime() > allowanceEnd);
        var keepsFailing = slot.FailsQuickly() || (failsLate && count >= MaxLateFailures);
        if (keepsFailing && !ExcusedExits.Cover(work, task))
        {
            return KeepsFailing(slot.IsRestarting() ? task : last);
        }

        var isUnhealthy = slot.Obstacle == SlotObstacle.Unhealthy
            && !(task.IsCanary() && SlowStarts.IsTolerated(work, task));
        return isUnhealthy ? ServiceVerdict.Failed(TaskFailures.Describe(task), task) : null;
    }

    // An older client sends its start command after the deployment.
    private bool AwaitsStart(SlotAssessment slot)
    {
        var isUnsent = (_assessment.Service.Command?.Sequence ?? 0) < entry.AwaitedCommand;
        return slot.Obstacle == SlotObstacle.StartCommand
            || (isUnsent && CreationOf(slot.Task) < releasedAt && slot.Phase != SlotPhase.Ready);
    }

    private ServiceVerdict UntilDeadline(DateTimeOffset since, SlotAssessment? slot)
    {
        if (Deadline <= TimeSpan.Zero || _now < since + Deadline)
        {
            return ServiceVerdict.Pending;
        }

        var task = slot?.Task;
        var isStopped = _assessment.Service.IsStopped() || slot?.IsStopped() == true;
        return ServiceVerdict.Failed(isStopped ? "it is stopped" : TaskFailures.DescribeOverdue(task, Deadline), task);
    }
}

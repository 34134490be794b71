using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// Judges the tasks of a service that no update is monitoring. A new service may fail for a minute, because many exit
/// until their database is up (REL-2). Pure.
/// </summary>
internal sealed class SlotJudge(Workspace work, ReleasedService entry, DateTimeOffset releasedAt)
{
    private const int MaxRejections = 3;
    private const ulong MaxLateFailures = 3;

    // With a backoff of 1, 2, 4, 8 and 16 seconds.
    private const uint MaxFailuresInARow = 6;

    private static readonly TimeSpan StartAllowance = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _since = entry.UnblockedAt?.ToDateTimeOffset() ?? work.Now;

    /// <summary>Its tasks must exit with 0, not just run.</summary>
    public required bool MustComplete { get; init; }

    /// <summary>How long a task must have been ready.</summary>
    public required TimeSpan Monitor { get; init; }

    /// <summary>How long a task may take to become ready; zero for no limit.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>How long a task that must complete may run; zero for no limit.</summary>
    public required TimeSpan RunLimit { get; init; }

    /// <summary>All tasks of the service have exited with 0, and are not restarted.</summary>
    public static bool HasCompleted(Workspace work)
    {
        var tasks = work.Slots.Select(key => SlotView.Newest(work.InSlot(key))).OfType<SwarmTask>().ToList();
        return tasks.Count > 0
            && tasks.TrueForAll(task => task.Observed() == TaskState.Complete && !RestartStep.IsDue(work, task));
    }

    public ServiceVerdict Decide()
    {
        var service = work.Service;
        var open = service.IsPerNode() ? NodeTasks.OpenNodes(work) : null;
        var tasks = CurrentTasks().Where(task => open?.Contains(work.KeyOf(task)) != false);
        var verdicts = tasks.Select(Judge).ToList();
        if (verdicts.Find(verdict => verdict.Outcome == Outcome.Failed) is { } failure)
        {
            return failure;
        }

        if (verdicts.Exists(verdict => verdict.Outcome == Outcome.Running))
        {
            return ServiceVerdict.Pending;
        }

        if ((ulong)verdicts.Count >= WantedCount(open?.Count))
        {
            return ServiceVerdict.Succeeded;
        }

        // The reconciler is about to create the missing tasks, unless it has no node for them or may not.
        var cannotCreate = service.IsStopped() || open?.Count == 0;
        return cannotCreate ? UntilDeadline(_since, task: null) : ServiceVerdict.Pending;
    }

    private static DateTimeOffset CreationOf(SwarmTask task) =>
        task.Meta?.CreatedAt?.ToDateTimeOffset() ?? DateTimeOffset.MinValue;

    private static ServiceVerdict KeepsFailing(SwarmTask task) =>
        ServiceVerdict.Failed($"{TaskFailures.Describe(task)}, and keeps failing", task);

    private ulong WantedCount(int? openNodes)
    {
        var service = work.Service;
        if (openNodes is { } count)
        {
            return (ulong)Math.Max(1, count);
        }

        if (service.Canary is not null)
        {
            return service.CanaryReplicas();
        }

        return service.Spec.Replicated?.Replicas ?? service.Spec.ReplicatedJob.TotalCompletions;
    }

    // The task that stands for each slot.
    private IEnumerable<SwarmTask> CurrentTasks()
    {
        if (work.Service.Canary is not null)
        {
            return work.Tasks.Where(task => task.IsCanary() && task.IsWanted() && !work.IsDirty(task));
        }

        if (!work.Service.IsJob())
        {
            return SlotView.Of(work).Select(slot => OverlapStep.Best(work, slot.Updatable) ?? slot.Updatable[0]);
        }

        var begun = work.Slots.Where(key => JobFacts.StateOf(work, key) != JobSlotState.Free).ToList();
        var runs = begun.Select(key => Array.FindAll(work.InSlot(key), task => JobFacts.IsCurrent(work, task)));
        return runs.Select(tasks => Array.Find(tasks, work.IsKept) ?? Array.Find(tasks, task => task.IsWanted())!);
    }

    private ServiceVerdict Judge(SwarmTask task)
    {
        var isOutdated = !work.Service.IsJob() && work.IsDirty(task);
        if (isOutdated || (AwaitsStart(task) && !task.IsServing()))
        {
            return UntilDeadline(_since, task);
        }

        if (work.IsKept(task) && task.HasEnded())
        {
            return JudgeEnd(task);
        }

        var failures = Array.FindAll(work.InSlot(work.KeyOf(task)), IsNewFailure);
        if (FindCrashLoop(task, failures) is { } loop)
        {
            return loop;
        }

        if (task.IsUnhealthy())
        {
            return ServiceVerdict.Failed(TaskFailures.Describe(task), task);
        }

        var isReady = task.IsWanted() && task.IsServing() && task.Status.ClosedPorts is null;
        if (isReady && MustComplete)
        {
            var isOverdue = RunLimit > TimeSpan.Zero && work.Now >= task.StateTime() + RunLimit;
            return isOverdue
                ? ServiceVerdict.Failed("it has not completed within its progress deadline", task)
                : ServiceVerdict.Pending;
        }

        if (isReady)
        {
            var isStable = work.Now - task.StateTime() >= Monitor
                && task.Lifecycle() is not { ConsecutiveFailures: > 0 };
            return isStable ? ServiceVerdict.Succeeded : ServiceVerdict.Pending;
        }

        if (task.HasEnded() && failures.Length == 0)
        {
            return ServiceVerdict.Pending;
        }

        if (failures.InTime().LastOrDefault() is { } last)
        {
            var isOverdue = UntilDeadline(_since, task).Outcome == Outcome.Failed;
            return isOverdue ? KeepsFailing(last) : ServiceVerdict.Pending;
        }

        var unreadySince = task.Observed() == TaskState.Running ? task.StateTime() : CreationOf(task);
        return UntilDeadline(unreadySince < _since ? _since : unreadySince, task);
    }

    private ServiceVerdict JudgeEnd(SwarmTask task)
    {
        if (task.Observed() == TaskState.Complete)
        {
            var mustServe = !MustComplete && work.Service.Spec.IsRouted();
            return mustServe ? ServiceVerdict.Failed("its task has exited with 0", task) : ServiceVerdict.Succeeded;
        }

        if (work.Service.IsStopped())
        {
            return UntilDeadline(_since, task);
        }

        var cause = task.HasFailed() ? $"; {TaskFailures.Describe(task)}" : "";
        return ServiceVerdict.Failed($"its tasks are not restarted{cause}", task);
    }

    private ServiceVerdict? FindCrashLoop(SwarmTask task, SwarmTask[] failures)
    {
        // The history drops the oldest tasks first.
        var last = failures.InTime().LastOrDefault() ?? task;
        if (task.Observed() < TaskState.Starting && failures.Count(IsRejected) >= MaxRejections)
        {
            return ServiceVerdict.Failed("its tasks cannot start", last);
        }

        var isRestarting = task.LivePhase() == Phase.Restarting;
        var allowanceEnd = _since + StartAllowance;
        var count = failures.Aggregate(task.FailureCount(), (sum, failed) => sum + Math.Max(1, failed.FailureCount()));
        var failsLate = isRestarting ? work.Now > allowanceEnd : failures.Any(t => t.StateTime() > allowanceEnd);
        var failsQuickly = isRestarting && task.Lifecycle()!.ConsecutiveFailures >= MaxFailuresInARow;
        if (failsQuickly || (failsLate && count >= MaxLateFailures))
        {
            return KeepsFailing(isRestarting ? task : last);
        }

        return null;

        static bool IsRejected(SwarmTask failed) => failed.Observed() == TaskState.Rejected;
    }

    private bool IsNewFailure(SwarmTask task) =>
        (task.HasFailed() || (task.HasEnded() && task.FailureCount() > 0))
        && task.StateTime() >= releasedAt
        && JobFacts.IsCurrent(work, task)
        && !work.IsDirty(task);

    // It is from before the release, and the client's start command has not reached it.
    private bool AwaitsStart(SwarmTask task)
    {
        if (entry.AwaitedCommand == 0 || CreationOf(task) >= releasedAt)
        {
            return false;
        }

        var command = work.Service.Command;
        return command is null || command.Sequence < entry.AwaitedCommand || !task.HasCarriedOut(command);
    }

    private ServiceVerdict UntilDeadline(DateTimeOffset since, SwarmTask? task)
    {
        if (Deadline <= TimeSpan.Zero || work.Now < since + Deadline)
        {
            return ServiceVerdict.Pending;
        }

        var isStopped = work.Service.IsStopped() || task?.IsStopped() == true;
        return ServiceVerdict.Failed(isStopped ? "it is stopped" : TaskFailures.DescribeOverdue(task, Deadline), task);
    }
}

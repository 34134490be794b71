using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Judges one service of a release by its update status, and then by its tasks (REL-2). Pure.</summary>
internal sealed class ServiceJudge(Release release, ReleasedService entry, ReleasedSpec released, ServiceInput input)
{
    // An agent needs this long to report that a changed route leads to a closed port.
    public static readonly TimeSpan PortCheckTime = TimeSpan.FromSeconds(5);

    /// <summary>Another service waits for its completion.</summary>
    public bool IsMigration { get; init; }

    public ServiceVerdict Decide()
    {
        if (input.Service is not { PendingDelete: false } service)
        {
            return new ServiceVerdict(Outcome.Superseded, "another command has removed it");
        }

        var holds = Holds.Of(service);
        var verdict = Decide(service, isHeld: holds.AgainstCreation() is not null);

        // The end of a recovery starts its tasks again, so their state decides nothing before.
        var isUndecided = verdict.Outcome is Outcome.Running or Outcome.Failed
            && service.Rollout is not { Failure.Length: > 0 };
        if (isUndecided && holds.Find(hold => hold.Kind == Hold.Types.Kind.Recovery) is { } recovery)
        {
            var isOverdue = ReleaseJudge.IsOverdue(release, service, input.Now);
            return isOverdue ? ServiceVerdict.Failed($"it is {recovery.Text}") : ServiceVerdict.Pending;
        }

        var isInterrupted = verdict is { Outcome: Outcome.Running, Reason: "" } && WasStoppedMeanwhile(service);
        return isInterrupted ? new ServiceVerdict(Outcome.Superseded, "another command has stopped it") : verdict;
    }

    private bool WasStoppedMeanwhile(Service service) => service.IsStopped()
        && service.PendingStart is null
        && service.Command.Sequence > entry.CommandSequence
        && service.Command.Sequence >= entry.AwaitedCommand;

    private ServiceVerdict Decide(Service service, bool isHeld)
    {
        if (entry.GoesBack && service.Rollout is { RollbackOrder.Length: > 0 })
        {
            return ServiceVerdict.Pending with { Reason = entry.Reason, TaskId = entry.FailedTaskId };
        }

        if (entry.Change == Change.Updated && service.Rollout is { KeptBecause.Length: > 0 } kept)
        {
            return OfKeptSpec(service, kept);
        }

        if (entry.GoesBack || !RolloutRules.HaveSameTasks(service.Spec, released.Spec))
        {
            return OfReplacedSpec(service, isHeld);
        }

        if (service.Spec.Schedule is not null)
        {
            return ServiceVerdict.Succeeded;
        }

        if (service.Wait() is { } wait)
        {
            // Its reconciler may be about to give up the wait.
            var isCancelled = service.DependencyWait is not null
                && HeldRollouts.TryCancel(new Workspace(input), input.FindDependency);
            return isCancelled ? ServiceVerdict.Pending : ServiceVerdict.Pending with { Wait = wait };
        }

        var releasedAt = release.StartedAt.ToDateTimeOffset();
        var obstacle = PlacementWaits.FailureOf(service, releasedAt, input.Now)
            ?? DatabaseWaits.FailureOf(input, releasedAt)
            ?? LostDataWaits.FailureOf(input, releasedAt);
        if (obstacle is not null)
        {
            return ServiceVerdict.Failed(obstacle);
        }

        var state = service.UpdateStatus?.State;
        var isRolling = state is State.Updating or State.RollbackStarted && !isHeld;
        if (isRolling && service.Canary is null)
        {
            return ServiceVerdict.Pending with { AwaitsRequests = AwaitsVerdict(service) };
        }

        var work = new Workspace(input);
        var isPaused = state is State.Paused or State.RollbackPaused;

        // The reconciler may not have seen the last exit yet.
        ExcusedExits.Record(work);
        if (isPaused && (entry.Change == Change.Updated || work.Tasks.Any(t => t.IsWanted() && work.IsDirty(t))))
        {
            return WithChoices(work, OfPause(service));
        }

        var verdict = OfTasks(work);
        if (verdict.Outcome == Outcome.Succeeded)
        {
            verdict = OfRequests(service, verdict);
        }

        return verdict.Outcome == Outcome.Failed && isPaused ? WithChoices(work, verdict) : verdict;
    }

    private static bool AwaitsVerdict(Service service) =>
        RequestVerdicts.IsOpen(service) && service.RequestVerdict.IsDue;

    private ServiceVerdict WithChoices(Workspace work, ServiceVerdict failure)
    {
        if (work.Service.UpdateStatus.State != State.Paused || SlowStarts.FindUpgrading(work) is not { } upgrading)
        {
            return failure;
        }

        var choices = SlowStarts.DescribeChoices(upgrading, "deploy again", $"stack rollback {release.Stack}");
        return failure with { Reason = $"{failure.Reason}; {choices}" };
    }

    // A rollback could not begin, or was undone because the earlier version fails.
    private ServiceVerdict OfKeptSpec(Service service, RolloutStatus rollout)
    {
        var failure = rollout.Failure.Length > 0 ? rollout.Failure : entry.Reason;
        var taskId = rollout.FailedTaskId.Length > 0 ? rollout.FailedTaskId : entry.FailedTaskId;
        var verdict = entry.FollowsRollback ? ServiceVerdict.Succeeded : new(Outcome.Failed, failure, taskId);
        var isRolling = service.UpdateStatus?.State is State.Updating or State.RollbackStarted;
        return isRolling && !ReleaseJudge.IsOverdue(release, service, input.Now)
            ? verdict with { Outcome = Outcome.Running, AwaitsRequests = AwaitsVerdict(service) }
            : verdict;
    }

    private ServiceVerdict OfReplacedSpec(Service service, bool isHeld)
    {
        if (service.Rollout is not { Failure.Length: > 0 } rollout)
        {
            return new ServiceVerdict(Outcome.Superseded, "another command has changed it");
        }

        var taskId = rollout.FailedTaskId.Length > 0 ? rollout.FailedTaskId : entry.FailedTaskId;
        var verdict = new ServiceVerdict(Outcome.Running, rollout.Failure, taskId);
        return service.UpdateStatus?.State switch
        {
            State.RollbackStarted when !isHeld && service.PlacementWait is not { IsTemporary: false } =>
                verdict with { AwaitsRequests = AwaitsVerdict(service) },
            State.RollbackCompleted => verdict with { Outcome = Outcome.RolledBack },
            _ => verdict with { Outcome = Outcome.Failed, Reason = $"{rollout.Failure}; its rollback has not ended" },
        };
    }

    private static ServiceVerdict OfPause(Service service)
    {
        if (service.Rollout is { Failure.Length: > 0 } rollout)
        {
            var message = service.UpdateStatus.Message;
            var start = message.IndexOf(UpdateFailure.NoRollback, StringComparison.Ordinal);
            var reason = $"{rollout.Failure}; the update is paused{(start < 0 ? "" : message[start..])}";
            return new ServiceVerdict(Outcome.Failed, reason, rollout.FailedTaskId);
        }

        return ServiceVerdict.Failed(service.UpdateStatus.Message);
    }

    private ServiceVerdict OfTasks(Workspace work)
    {
        var service = work.Service;
        var state = service.UpdateStatus?.State;
        var config = state == State.RollbackCompleted && release.RollbackTo > 0
            ? RolloutRules.RollbackOf(service.Spec)
            : RolloutRules.UpdateOf(service.Spec);
        var isRolledOut = entry.Change == Change.Updated && state is State.Completed or State.RollbackCompleted;
        var isMonitored = isRolledOut && config.FailureAction != FailureAction.Continue;
        if (isRolledOut && !IsMigration && OfRollout(work, config, isMonitored) is { } decided)
        {
            return decided;
        }

        var monitor = isMonitored ? TimeSpan.Zero : UpdateWatch.Monitor(config);
        if (entry.HadCrashed && monitor < LateFailures.ProofOfRecovery)
        {
            monitor = LateFailures.ProofOfRecovery;
        }

        var slots = new SlotJudge(work, entry, release.StartedAt.ToDateTimeOffset())
        {
            MustComplete = IsMigration || service.IsJob(),
            Monitor = monitor,
            Deadline = config.ProgressDeadline.Or(RolloutRules.DefaultDeadline),
            RunLimit = config.ProgressDeadline.Or(TimeSpan.Zero),
        };
        var verdict = slots.Decide();
        if (verdict.Outcome != Outcome.Succeeded)
        {
            return verdict;
        }

        if (service.Canary is not null)
        {
            return service.Spec.Update.Canary.HasMaxErrorPercent
                ? ServiceVerdict.Pending
                : verdict with { Reason = "its canary runs, and waits for \"service promote\"" };
        }

        var mayHaveClosedPort = service.Spec.IsRouted()
            && work.Now < release.StartedAt.ToDateTimeOffset() + PortCheckTime;
        return mayHaveClosedPort ? ServiceVerdict.Pending : verdict;
    }

    private ServiceVerdict OfRequests(Service service, ServiceVerdict success)
    {
        if (RequestVerdicts.HasFailed(service))
        {
            var taskId = service.Rollout?.FailedTaskId ?? "";
            return new ServiceVerdict(Outcome.Failed, service.RequestVerdict.Reason, taskId);
        }

        // A canary's verdict stays open for the update that follows its promotion.
        if (service.Canary is not null)
        {
            return RequestVerdicts.FailsRequests(service) ? ServiceVerdict.Pending : success;
        }

        if (RequestVerdicts.IsOpen(service))
        {
            return ServiceVerdict.Pending with { AwaitsRequests = true };
        }

        // The protection of the old tasks ends when they have stopped.
        var hasEarlierRoutes = service.EarlierRoutes.Any(earlier => earlier.IsIdle)
            && !ReleaseJudge.IsOverdue(release, service, input.Now);
        return hasEarlierRoutes ? ServiceVerdict.Pending : success;
    }

    // Null if the state of the tasks decides.
    private ServiceVerdict? OfRollout(Workspace work, UpdateConfig config, bool isMonitored)
    {
        var isTolerant = config.MaxFailureRatio > 0 || !RolloutRules.CountsUntilEnd(work.Service, config);
        var own = work.Tasks.Where(task => task.SpecVersion?.Index >= released.SpecVersion?.Index).ToList();
        var failed = own.FindAll(task => task.IsUnhealthy() || ExcusedExits.HasCrashed(work, task));
        if (failed.Count == 0)
        {
            return null;
        }

        var ratio = failed.DistinctBy(work.KeyOf).Count() / (float)own.DistinctBy(work.KeyOf).Count();
        if ((isTolerant && isMonitored) || ratio <= config.MaxFailureRatio)
        {
            return ServiceVerdict.Succeeded with { Reason = "a new task has failed, which its update settings allow" };
        }

        var first = failed.InTime().First();
        return ServiceVerdict.Failed(TaskFailures.Describe(first), first);
    }
}

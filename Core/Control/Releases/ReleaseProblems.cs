using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Releases;

/// <summary>The problem of a stack whose last release has failed. Pure.</summary>
public static class ReleaseProblems
{
    // Nothing is left to undo after a rollback, so the warning would stay until the next deployment.
    private static readonly TimeSpan RolledBackWarning = TimeSpan.FromHours(1);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Assesses a stack.</summary>
    public static Assessment Of(StoreView view, string stack, DateTimeOffset now)
    {
        var assessment = new Assessment();
        if (FailedRelease(view, stack) is not { } release)
        {
            return assessment;
        }

        // Tasks and restores change the remedies, and mark no stack.
        assessment.Recheck(now + RecheckInterval);
        var endedAt = release.EndedAt?.ToDateTimeOffset() ?? now;
        var severity = Severity.Warning;
        var cause = $"release {release.Number} has failed{ProblemTexts.TaskError}{release.Reason}";
        var tasks = release.Services.Select(entry => view.Find<SwarmTask>(entry.FailedTaskId)).OfType<SwarmTask>();
        var isUpgrading = tasks.Any(task => SlowStarts.MayBeUpgrading(view.Find<Service>(task.ServiceId), task));
        var isLate = !isUpgrading && release.Services.Any(entry => IsLateOnData(view, release, entry));
        var mayBecomeReady = !tasks.Any(
            task => SlowStarts.HasBrokenCheck(task) || task.Lifecycle() is { ConsecutiveFailures: > 1 });
        var exception = KeptChanges.ClauseOf(release);
        Remedy[] remedies =
        [
            Remedy.Manual("let the new task become ready, and deploy again").If(isUpgrading && mayBecomeReady),
            Remedy.Manual("deploy again, since the new task is ready now").If(isLate),
            GoBack(view, stack, release.Outcome != Outcome.RolledBack || exception.Length > 0, now),
            Remedy.Manual("deploy a fix"),
            .. RestoresOf(view, release),
        ];
        if (release.Outcome == Outcome.RolledBack)
        {
            cause = $"release {release.Number} has failed and was rolled back{exception}"
                + $"{ProblemTexts.TaskError}{release.Reason}";
            if (now < endedAt + RolledBackWarning)
            {
                assessment.Recheck(endedAt + RolledBackWarning);
            }
            else
            {
                severity = Severity.Advice;
            }
        }

        var subject = ProblemObjects.OfStack(stack);
        assessment.Add(new Symptom(ProblemKinds.ReleaseFailed, severity, subject, cause, remedies) { Since = endedAt });
        return assessment;
    }

    /// <summary>The stack's last release with a verdict, if that has failed and one of its services is left.</summary>
    public static Release? FailedRelease(StoreView view, string stack)
    {
        var last = ReleaseHistory.LastDecided(view.ReleasesOf(stack));
        if (last is null || last.Outcome == Outcome.Succeeded || last.IsReverted)
        {
            return null;
        }

        var remains = last.Services.Any(s => view.Find<Service>(s.ServiceId) is { PendingDelete: false });
        return remains ? last : null;
    }

    /// <summary>The release that deploys the service and has no verdict yet; null for none.</summary>
    public static Release? RunningReleaseOf(StoreView view, Service service)
    {
        // A rollback passes over a release that only deploys the dependencies of a one-off task.
        return view.RunningReleases()
            .FirstOrDefault(release => !release.IsForRun && release.Services.Any(s => s.ServiceId == service.Id));
    }

    /// <summary>The release that a remedy goes back to; null for none.</summary>
    public static Release? RollbackTargetOf(StoreView view, string stack)
    {
        // For data that is older than that release, the problem of its restore has the remedies.
        var target = RollbackChoice.Default(view, stack);
        return target is null || UndoneMigrations.MissingFor(view, target).Any() ? null : target;
    }

    /// <summary>A failing route's problem, with a rollback if a release that has no verdict may be the cause.</summary>
    public static Symptom WithRollback(Symptom symptom, StoreView view, Service service, DateTimeOffset now)
    {
        return symptom with { Candidates = [.. symptom.Candidates, UndoRunning(view, service, now)] };
    }

    internal static Remedy GoBack(StoreView view, string stack, bool hasChangesToUndo, DateTimeOffset now)
    {
        var target = hasChangesToUndo ? RollbackTargetOf(view, stack) : null;
        var number = target?.Number ?? 0;
        return Remedy.Do($"go back to release {number}", RemedyActions.RollBackStack(stack, number))
            .RollingBackTo(view, target, now);
    }

    // For the services whose new image has changed their data.
    private static IEnumerable<Remedy> RestoresOf(StoreView view, Release release)
    {
        var paused = release.Services.Select(entry => view.Find<Service>(entry.ServiceId))
            .OfType<Service>()
            .Where(service => service.UpdateStatus?.State == UpdateStatus.Types.UpdateState.Paused);
        foreach (var service in paused)
        {
            var image = service.PreviousSpec?.Task?.Container?.Image;
            if (ChangedData.ChangedSince(view.Find<ServiceProgress>(service.Id), image) is { } since)
            {
                var commands = ChangedData.RestoreOf(service, since);
                yield return Remedy.Run("return to the earlier image and a backup", commands)
                    .Losing("what was written since that backup")
                    .If(view.Count<BackupTarget>() > 0);
            }
        }
    }

    private static Remedy UndoRunning(StoreView view, Service service, DateTimeOffset now)
    {
        var last = RequestDecisions.LastReleaseOf(view, service);
        var isRunning = last is { Outcome: Outcome.Running, IsForRun: false, RollbackTo: 0 };
        return GoBack(view, ProblemObjects.StackOf(service), isRunning, now)
            .Noting($"release {last?.Number} is running");
    }

    // A restore replaces the task that has failed.
    private static bool IsLateOnData(StoreView view, Release release, ReleasedService entry)
    {
        var released = view.Find<ReleaseSpecs>(release.Id)?.Services.FirstOrDefault(IsOfEntry);
        var tasks = view.Tasks.OfService(entry.ServiceId).Where(task => task.IsWanted()).ToList();
        var successors = tasks.FindAll(task => released is not null && NormalSpec.Equal(task.Spec, released.Spec.Task));
        return tasks.Exists(task => task.Id == entry.FailedTaskId && IsLateOnData(task))
            || (entry.Outcome == Outcome.Failed && successors.Count > 0 && successors.TrueForAll(IsLateOnData));

        bool IsOfEntry(ReleasedSpec spec) => spec.ServiceId == entry.ServiceId;
    }

    private static bool IsLateOnData(SwarmTask task) =>
        task.IsServing() && task.FailureCount() == 0 && SlowStartMarks.HasData(task);
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Services;

/// <summary>The problems of one service. Pure, and linear in its tasks.</summary>
public static class ServiceProblems
{
    /// <summary>So many runs in a row of less than ten seconds each are no longer ordinary work.</summary>
    private const int MinQuickExits = 4;

    /// <summary>For how long a service without a ready replica may take to start one.</summary>
    private static readonly TimeSpan OutageDelay = TimeSpan.FromSeconds(30);

    /// <summary>For how long the scheduler may take to use what a stopped task has freed.</summary>
    private static readonly TimeSpan HandoverDelay = TimeSpan.FromSeconds(5);

    /// <summary>Assesses a service; null stands for one that was removed.</summary>
    public static Assessment Of(StoreView view, Service? service, FailureLog? failures, DateTimeOffset now)
    {
        var assessment = new Assessment();
        if (service is null || service.PendingDelete)
        {
            return assessment;
        }

        if (service.IsStopped() && service.PendingStart is null)
        {
            RestoreProblems.AddHold(assessment, view, service);
            return assessment;
        }

        if (SkippedRuns.CountsAsCompleted(service) || IsLeftOutOfRehearsal(view, service))
        {
            return assessment;
        }

        var assessed = view.Assess(service, now);
        var slots = assessed.Slots.ToList();
        if (service.IsJob())
        {
            JobProblems.Add(assessment, view, service, slots, now);
            return assessment;
        }

        slots.RemoveAll(slot => slot.Task.IsCanary());
        var replicas = service.IsGlobal() ? slots.Count : (int)Math.Min(service.Spec.Replicated.Replicas, int.MaxValue);
        var unready = slots.FindAll(slot => !slot.IsServing);
        assessment.Desired = Math.Max(0, replicas - unready.Count(slot => IsFinished(service, slot)));
        assessment.Ready = Math.Min(slots.Count - unready.Count, assessment.Desired);
        unready.RemoveAll(slot => IsFinished(service, slot));
        var symptom = CrashLoop(assessment, view, service, slots, failures, now)
            ?? DataProblems.SecondServer(assessed)
            ?? BelowReplicas(assessment, view, service, unready, now);
        if (symptom is not null)
        {
            // One ID for both kinds: an outage that turns into a crash loop has not ended.
            assessment.Add(symptom with { Id = ProblemIds.OfService(service.Id) });
        }

        AddQuickExits(assessment, view, service, slots, now);
        AddNoEligibleNode(assessment, view, service, slots);
        RenamedNodeProblems.Add(assessment, view, service, slots);
        NestedVolumeProblems.Add(assessment, service, slots);
        AddPausedUpdate(assessment, view, service);
        ChangeProblems.Add(assessment, view, assessed, now);
        MinReadyProblems.Add(assessment, view, assessed, now);
        SpreadProblems.Add(assessment, view, assessed, now);
        UnkeptData.Add(assessment, service);
        RouteProblems.AddClosedPorts(assessment, view, service);
        return assessment;
    }

    private static bool IsLeftOutOfRehearsal(StoreView view, Service service) =>
        service.RecoveryHold.Length > 0
        && view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true } rehearsal
        && !rehearsal.ServiceIds.Contains(service.Id);

    private static bool IsServer(Service service) =>
        ProxyItems.RoutesOf(service).Count > 0 || service.Spec.Endpoint?.Ports.Count > 0;

    // Its program has done its work, as a migration does. A server, or one that was told to exit, has not.
    private static bool IsFinished(Service service, SlotAssessment slot)
    {
        var wasInterrupted = slot.Task.Lifecycle()?.LastExit is { Cause: not ContainerExit.Types.Cause.Exited };
        return slot.Phase == SlotPhase.Completed && !slot.Task.HasFailed() && !wasInterrupted && !IsServer(service);
    }

    private static Symptom? CrashLoop(
        Assessment assessment,
        StoreView view,
        Service service,
        List<SlotAssessment> slots,
        FailureLog? failures,
        DateTimeOffset now)
    {
        var looping = new List<SlotAssessment>();
        var isQuiet = assessment.Ready >= assessment.Desired;
        foreach (var slot in slots)
        {
            if (failures?.LoopOf(slot.Key()) is { } loop && loop.End > now && slot.Task.IsWanted())
            {
                assessment.Recheck(loop.Due > now ? loop.Due : loop.End);
                isQuiet &= loop.Due <= now;
                looping.Add(slot);
            }
        }

        if (looping.Count == 0 || assessment.Desired == 0)
        {
            return null;
        }

        var isDown = assessment.Ready == 0 || looping.Count >= assessment.Desired;
        var cause = $"{looping.Count} of {assessment.Desired} replicas are in a crash loop{looping[0].LastCrash()}";
        var severity = isDown ? Severity.Critical : Severity.Warning;
        var help = new ServiceRemedies(view, service).OfFailure(now);
        return new Symptom(ProblemKinds.CrashLoop, severity, ProblemObjects.Of(service), cause, help.Remedies)
        {
            CausedBy = help.CausedBy,

            // A program that has failed until its database was up must not wake anybody a minute later.
            IsQuiet = isQuiet,
        };
    }

    // A worker that has given up often logs an error and exits with 0.
    private static void AddQuickExits(
        Assessment assessment, StoreView view, Service service, List<SlotAssessment> slots, DateTimeOffset now)
    {
        var exiting = slots.FindAll(slot => slot.Task.IsWanted()
            && slot.Task.Lifecycle() is { ConsecutiveCleanExits: >= MinQuickExits });
        if (exiting.Count > 0)
        {
            var cause = $"{exiting.Count} of {slots.Count} replicas keep exiting with status 0 within seconds";
            Remedy[] remedies =
            [
                .. new ServiceRemedies(view, service).OfFailure(now).Remedies,
                Remedy.Manual("if it is meant to run briefly and often, make it a scheduled job"),
            ];
            var subject = ProblemObjects.Of(service);
            assessment.Add(new Symptom(ProblemKinds.QuickExits, Severity.Warning, subject, cause, remedies));
        }
    }

    private static Symptom? BelowReplicas(
        Assessment assessment, StoreView view, Service service, List<SlotAssessment> unready, DateTimeOffset now)
    {
        if (assessment.Ready >= assessment.Desired)
        {
            return null;
        }

        var oldestFirst = unready.OrderBy(slot => slot.Task.StateTime()).ThenBy(slot => slot.Key()).ToList();
        var obstacle = FirstObstacle(assessment, view, oldestFirst, now);
        var since = service.Meta.UpdatedAt?.ToDateTimeOffset() ?? now;
        if (oldestFirst.Count > 0 && oldestFirst[0].Task.StateTime() > since)
        {
            since = oldestFirst[0].Task.StateTime();
        }

        var isDown = assessment.Ready == 0;
        var overdueAt = since + (isDown ? OutageDelay : ProblemTimes.StartDelay);
        var delay = TimeSpan.Zero;
        if (obstacle is null && now < overdueAt)
        {
            // One task after another may start for hours, but a service without a ready replica has an outage.
            delay = isDown ? OutageDelay : Symptom.Unlimited;
            assessment.Recheck(overdueAt);
        }

        // Whatever else is wrong, no task replaces another while such a hold lasts.
        var reason = Holds.Of(service).AgainstCreation()?.Text
            ?? obstacle
            ?? WaitOf(service)
            ?? oldestFirst.FirstOrDefault()?.Progress(view)
            ?? "it has too few tasks";
        var cause = $"{assessment.Ready} of {assessment.Desired} replicas are ready: {reason}";
        var severity = isDown ? Severity.Critical : Severity.Warning;
        var blocked = oldestFirst.Find(slot => slot.Cause(view) is not null) ?? oldestFirst.FirstOrDefault();
        var help = new ServiceRemedies(view, service).Of(blocked, assessment, now);
        var unreadySince = unready.Min(slot => (DateTimeOffset?)slot.UnreadySince(view));
        return new Symptom(ProblemKinds.BelowReplicas, severity, ProblemObjects.Of(service), cause, help.Remedies)
        {
            CausedBy = help.CausedBy,
            Since = unreadySince < since ? since : unreadySince,
            Delay = delay,
        };
    }

    private static string? FirstObstacle(
        Assessment assessment, StoreView view, List<SlotAssessment> slots, DateTimeOffset now)
    {
        foreach (var slot in slots)
        {
            if (slot.VacatedAt?.ToDateTimeOffset() > now - HandoverDelay)
            {
                assessment.Recheck(now + HandoverDelay);
            }
            else if (slot.Cause(view) is { } obstacle)
            {
                return obstacle;
            }
        }

        return null;
    }

    private static string? WaitOf(Service service) =>
        service.WaitsFor.Length > 0
            ? service.WaitsFor
            : Holds.Of(service).AgainstCreation()?.Text ?? service.Wait()?.Message;

    private static void AddNoEligibleNode(
        Assessment assessment, StoreView view, Service service, List<SlotAssessment> slots)
    {
        if (service.IsGlobal() && slots.Count == 0)
        {
            var cause = $"it runs nowhere: {WaitOf(service) ?? "no node is eligible"}";
            var subject = ProblemObjects.Of(service);

            // An agent for a kind of node that the swarm does not have is no outage.
            var lost = view.Tasks.OfService(service.Id)
                .Select(task => view.Find<Node>(task.NodeId))
                .FirstOrDefault(node => node is not null && TaskFacts.HasLostItsTasks(node));
            var severity = lost is not null || IsServer(service) ? Severity.Critical : Severity.Warning;
            var help = new ServiceRemedies(view, service).OfPlacement(lost);
            assessment.Add(new Symptom(ProblemKinds.NoEligibleNode, severity, subject, cause, help.Remedies)
            {
                CausedBy = help.CausedBy,
                Delay = OutageDelay,
            });
        }
    }

    private static void AddPausedUpdate(Assessment assessment, StoreView view, Service service)
    {
        if (service.UpdateStatus is not { State: UpdateState.Paused or UpdateState.RollbackPaused } status)
        {
            return;
        }

        var release = ReleaseProblems.FailedRelease(view, ProblemObjects.StackOf(service));
        if (release?.Services.Any(released => released.ServiceId == service.Id) == true)
        {
            return;
        }

        var remedies = new ServiceRemedies(view, service).OfPausedUpdate();
        var subject = ProblemObjects.Of(service);
        if (StatusCauses.IsPausedByOperator(service))
        {
            assessment.Add(new Symptom(ProblemKinds.UpdatePaused, Severity.Advice, subject, status.Message, remedies));
            return;
        }

        var cause = $"its rollout has stopped{ProblemTexts.TaskError}{status.Message}";
        assessment.Add(new Symptom(ProblemKinds.UpdatePaused, Severity.Warning, subject, cause, remedies));
    }
}

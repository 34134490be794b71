using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a step waits for, or why it never will end.</summary>
internal sealed record RestoreWait(string Text, bool HasFailed = false);

/// <summary>The conditions that end the steps of a restore. Each returns null once it is met. Pure.</summary>
internal static class RestoreWaits
{
    private const int MaxFailures = 3;

    private static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LoaderTimeout = TimeSpan.FromMinutes(15);

    // A container without a health check is ready from its start, also if it is about to refuse the data.
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(5);

    /// <summary>A backup that ran through the swap would hold parts of both contents.</summary>
    public static RestoreWait? ForOtherWork(RestoreDraft draft)
    {
        var view = draft.View;
        foreach (var row in draft.Rows)
        {
            var prefix = $"{BackupNames.RepositoryOf(row.Volume)}/";
            var isRead = view.IsConnected(row.HomeNodeId()) && view.All<BackupRecord>()
                .Any(record => record.IsRunning && record.Id.StartsWith(prefix, StringComparison.Ordinal));
            if (isRead)
            {
                return new RestoreWait($"waiting for the backup of {row.Title()} to end");
            }
        }

        var others = view.All<VolumeRestore>().Where(row => row.Plan is not null && row.IsInProgress());
        var busy = others.Where(row => !row.IsRecovery).SelectMany(row => row.Plan.Services).Select(entry => entry.Id);
        var shared = RestoreScope.Of(view, draft.Rows, draft.Now).IntersectBy(busy, entry => entry.Id).FirstOrDefault();
        return shared is null ? null : new RestoreWait($"waiting for another restore that affects {shared.Name}");
    }

    public static RestoreWait? ForDependants(RestoreDraft draft, TimeSpan waited)
    {
        var view = draft.View;
        if (draft.Rows.Select(row => RestoreClaims.ConflictOf(view, row)).FirstOrDefault(c => c is not null) is { } why)
        {
            return new RestoreWait(why, HasFailed: true);
        }

        var running = draft.Plan.Services
            .Where(entry => entry.IsHeld)
            .SelectMany(entry => view.Tasks.OfService(entry.Id))
            .Where(task => task.IsOnNode() && !task.IsStopped());
        return ForStop(view, running, waited);
    }

    public static RestoreWait? ForUsers(RestoreDraft draft, TimeSpan waited) =>
        ForStop(draft.View, draft.Rows.SelectMany(row => RestoreClaims.TasksUsing(draft.View, row)), waited);

    public static RestoreWait? ForLoaders(RestoreDraft draft, TimeSpan waited)
    {
        var view = draft.View;
        var row = draft.Rows.Find(
            row => !row.Progress.IsStepDone && !row.IsLoadStarted && VolumeRestores.LoadOf(view, row) is null);
        if (row is null)
        {
            return null;
        }

        if (DumpLoaders.LoaderOf(view, row) is not { } loader)
        {
            return new RestoreWait($"no service has a restore command for {row.Title()} any more", HasFailed: true);
        }

        // A recovery starts the service when it has all its volumes.
        var isPatient = view.Find<Recovery>(Recovery.RowId) is { IsDone: false };
        var wait = ForService(draft, loader, waited);
        var name = loader.Spec.Annotations.Name;
        if (isPatient || (wait is not { HasFailed: true } && waited <= LoaderTimeout))
        {
            return new RestoreWait($"waiting for {name} to be ready for the restore command");
        }

        var cause = wait is { HasFailed: true } ? wait.Text : $"{name} has not become ready";
        return new RestoreWait($"the dump cannot be loaded into an empty volume: {cause}", HasFailed: true);
    }

    public static RestoreWait? ForStart(RestoreDraft draft, TimeSpan waited)
    {
        if (!RestoreServices.HaveData(draft))
        {
            return null;
        }

        var services = draft.Plan.Services
            .Where(entry => entry.WasRunning || (entry.RunsAgain && draft.HasSucceeded))
            .Select(entry => draft.View.Find<Service>(entry.Id))
            .OfType<Service>()
            .Where(service => !service.PendingDelete && (!service.IsStopped() || service.PendingStart is not null))
            .OrderBy(service => service.PendingStart is not null)
            .ToList();
        if (ManualSteps.AwaitedBy(draft) is { } manual && IsPlaced(draft.View, services))
        {
            return new RestoreWait($"service {manual.Spec.Annotations.Name} needs its manual step", HasFailed: true);
        }

        var waits = services.Select(service => ForService(draft, service, waited)).OfType<RestoreWait>().ToList();
        var wait = waits.Find(wait => wait.HasFailed) ?? waits.FirstOrDefault();
        if (waited <= OperationSteps.StartTimeout)
        {
            return wait ?? ForStability(draft, services);
        }

        return wait is { HasFailed: false } ? new RestoreWait($"it is still {wait.Text}", HasFailed: true) : wait;
    }

    // Until the restore ends, its locks keep the new tasks with their data.
    private static bool IsPlaced(StoreView view, List<Service> services) => services
        .SelectMany(service => view.Tasks.OfService(service.Id))
        .All(task => !task.IsWanted() || task.NodeId.Length > 0);

    // The tasks of a dead node never report their end.
    private static RestoreWait? ForStop(StoreView view, IEnumerable<SwarmTask> tasks, TimeSpan waited)
    {
        var running = tasks.Where(task => !TaskFacts.IsDown(view.Find<Node>(task.NodeId))).ToList();
        if (running.Count == 0)
        {
            return null;
        }

        var name = running.Select(LocalVolumeQueries.NameOf).Min(StringComparer.Ordinal);
        return waited > OperationSteps.StopTimeout + running.Max(OperationSteps.StopTimeOf)
            ? new RestoreWait($"{name} did not stop", HasFailed: true)
            : new RestoreWait($"waiting for {name} to stop");
    }

    private static RestoreWait? ForService(RestoreDraft draft, Service service, TimeSpan waited)
    {
        var starting = new RestoreWait($"waiting for {service.Spec.Annotations.Name} to start");
        var assessment = ServiceAssessor.Assess(ServiceAssessments.InputOf(draft.View, service, draft.Now));
        if (service.PendingStart is not null || (ulong)assessment.Slots.Count < assessment.Desired)
        {
            return starting;
        }

        var unready = assessment.Slots
            .Where(slot => slot.Phase != SlotPhase.Ready && !HasDataElsewhere(draft, slot.Task))
            .Where(slot => slot.Phase != SlotPhase.Completed || slot.Obstacle == SlotObstacle.StartCommand)
            .ToList();
        if (unready.Find(slot => HasFailed(draft, service, slot, waited)) is not { } failed)
        {
            return unready.Count > 0 ? starting : null;
        }

        var task = failed.FollowsFailure ? failed.Failures[^1] : failed.Task;
        var cause = task.Status.Err.Length > 0 ? task.Status.Err : task.Lifecycle()?.LastExit?.Describe();
        return new RestoreWait($"{LocalVolumeQueries.NameOf(task)} is not running: {cause ?? "it has ended"}", true);
    }

    private static RestoreWait? ForStability(RestoreDraft draft, List<Service> services)
    {
        var hasNewStart = services
            .SelectMany(service => draft.View.Tasks.OfService(service.Id))
            .Any(task => task.IsWanted() && task.IsServing() && draft.Now - task.StateTime() < StableTime);
        return hasNewStart ? new RestoreWait("verifying that the services are stable") : null;
    }

    private static bool HasFailed(RestoreDraft draft, Service service, SlotAssessment slot, TimeSpan waited)
    {
        var since = draft.Rows[0].Progress.Sequence;
        var isCurrent = slot.Task.Meta.Version.Index > since
            && (slot.Task.Command?.Sequence ?? 0) >= (service.Command?.Sequence ?? 0);
        var hasNoNode = slot.Obstacle
            is SlotObstacle.NoSuitableNode or SlotObstacle.VolumeData or SlotObstacle.NodeDown;

        // Before a load, init scripts may take longer than the health check allows.
        var isUnhealthy = slot.Obstacle == SlotObstacle.Unhealthy && draft.Step != RestoreProgress.Types.Step.Loading;
        return (isCurrent && (slot.IsFinal || slot.FailsQuickly() || isUnhealthy))
            || slot.Failures.Count(task => task.Meta.Version.Index > since) >= MaxFailures
            || (hasNoNode && waited > PlacementTimeout);
    }

    // It is another replica, or its other volumes have yet to be restored.
    private static bool HasDataElsewhere(RestoreDraft draft, SwarmTask task) =>
        draft.Rows.Exists(row => row.Progress.UserIds.Contains(task.ServiceId))
        && LocalMounts.SourcesOf(task, null)
            .Select(volume => VolumeClaim.IdOf(task.ServiceAnnotations.Name, task.Slot, volume))
            .Select(draft.View.Find<VolumeClaim>)
            .Any(claim => claim is not null && draft.Rows.TrueForAll(row => row.TargetNodeId != claim.NodeId));
}

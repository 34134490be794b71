using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Decides whether an automatic rollback may take a changed service (REL-19). Pure.</summary>
internal static class RollbackRules
{
    /// <summary>Why the service keeps its change; null if it may go back.</summary>
    public static string? ObstacleOf(Workspace work, Release release, ReleasedService entry)
    {
        var service = work.Service;
        if (entry.Change == Change.Created)
        {
            return "it is new in this release";
        }

        if (entry.KeepsTasks)
        {
            return ChangesOnlyRoutes(service) ? null : "only its settings have changed";
        }

        if (service.DependencyWait is not null)
        {
            return null;
        }

        var action = RolloutRules.ConfigOf(service).FailureAction;
        var hasStarted = work.Tasks.Any(task => !work.IsDirty(task) && task.Observed() >= TaskState.Starting);
        return service switch
        {
            _ when RunsOnce(work) => "nothing undoes a migration or job",
            _ when service.IsStopped() => "it is stopped",
            { Canary: not null } => "its canary waits for you",
            _ when action != FailureAction.Rollback && !entry.ExcusesExits => DescribeAction(action),
            _ when hasStarted && SlowStartMarks.HasData(service.Spec.Task) =>
                "it has a writable volume, and the earlier version may not be able to read what this one has written",
            _ => MigrationObstacleOf(work, release),
        };
    }

    /// <summary>After a migration, an old entry point runs again only to end the outage of a routed service.</summary>
    public static string? MigrationObstacleOf(Workspace work, Release release)
    {
        var migration = release.Services.FirstOrDefault(entry => HasMigrated(work, release, entry));
        if (migration is null || IsDown(work) || IsBehindOutage(work, release) || !StartsOldVersion(work))
        {
            return null;
        }

        return $"{migration.Name} has run, and the earlier version must not start on the new schema";
    }

    /// <summary>Why pages that fail have rolled nothing back, and what the user can do.</summary>
    public static string NextStep(Release release, Workspace work)
    {
        if (release.RollbackTo > 0)
        {
            return "this release is a rollback already, and undoes no migration; deploy a fix";
        }

        var service = work.Service;
        var action = RolloutRules.ConfigOf(service).FailureAction;
        var cause = service switch
        {
            { Canary: not null } => "its canary waits for you",
            { RequestVerdict.IsRetry: true } => "it was failing before this release too",
            { PreviousSpec: null, RequestVerdict.IsUnchanged: false } => "it has no previous version",
            _ when action != FailureAction.Rollback => DescribeAction(action),
            _ => "no changed service may go back",
        };
        var hasOldTask = work.Standbys.Count > 0 || work.Tasks.Any(task => task.IsWanted() && task.AwaitsTest);
        var meanwhile = hasOldTask ? ", and the old task answers the visitors" : "";
        return $"nothing is rolled back, because {cause}{meanwhile}; {RemedyFor(release)}";
    }

    /// <summary>What the user can do about a failed release that stays deployed.</summary>
    public static string RemedyFor(Release release) =>
        release.Number > 1 ? $"deploy a fix, or run \"swarmctl stack rollback {release.Stack}\"" : "deploy a fix";

    public static bool ChangesOnlyRoutes(Service service) =>
        service.PreviousSpec is { } previous
        && RolloutRules.HaveSameTasks(previous, service.Spec)
        && !previous.Routes.Equals(service.Spec.Routes);

    private static string DescribeAction(FailureAction action) =>
        $"its failure_action is {action.ToString().ToLowerInvariant()}";

    // A rollback would run the earlier script again.
    private static bool RunsOnce(Workspace work) =>
        work.Service.Spec.Schedule is null
        && (work.Service.IsJob()
            || work.Service.Spec.Task.Project is { IsMigration: true }
            || work.Tasks.Any(task => task.Observed() == TaskState.Complete && !RestartPolicies.IsDue(work, task)));

    private static bool HasMigrated(Workspace work, Release release, ReleasedService entry) =>
        release.Roles?.Migrations.Contains(entry.Name) == true
        && entry.ServiceId != work.Service.Id
        && work.TasksOfService(entry.ServiceId).Any(
            task => task.Meta?.CreatedAt?.ToDateTimeOffset() >= release.StartedAt.ToDateTimeOffset()
                && TaskPhases.HasStarted(task));

    // A version that has passed the test and crashes is restarted, and so is not down for good.
    private static bool IsDown(Workspace work)
    {
        var hasWorked = RequestVerdicts.Of(work.Service) is { HasPassedTest: true }
            || work.Tasks.Any(task => task.IsWanted() && task.IsServing() && !work.IsDirty(task));
        var servesVisitors = work.Service.Spec.IsRouted() || work.Service.Rollout?.Backend is not null;
        return servesVisitors && (RequestVerdicts.FailsRequests(work.Service) || !hasWorked);
    }

    // It is the backend of a routed service whose pages fail in every version.
    private static bool IsBehindOutage(Workspace work, Release release) =>
        work.Service.Rollout?.Backend is not null
        && release.Services.Select(entry => work.FindDependency(entry.Name)).Any(site =>
            site?.Service?.RequestVerdict is { State: RequestVerdict.Types.State.Failed, IsDiverted: false }
            && TransitiveDependencies.Of(site, site.Service).Exists(backend => backend.Id == work.Service.Id));

    private static bool StartsOldVersion(Workspace work)
    {
        var kept = work.Tasks.Concat(work.Standbys)
            .Where(task => task.DesiredState == TaskState.Running && task.IsServing() && work.IsDirty(task))
            .Select(work.KeyOf)
            .ToList();
        var needed = work.Tasks.Where(task => task.IsWanted()).Select(work.KeyOf);
        return work.Service.IsJob() || kept.Count == 0 || needed.Except(kept).Any();
    }
}

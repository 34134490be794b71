using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Evidence = SwarmOrleans.Contracts.RequestVerdict.Types.Evidence;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Chooses, once, the services that go back when a release fails (REL-19). Their reconcilers carry that out. Pure.
/// </summary>
/// <param name="release">The release, which is modified.</param>
/// <param name="specs">Its specs.</param>
/// <param name="inputOf">The state of a service, by its ID.</param>
internal sealed class WholeRollback(Release release, ReleaseSpecs specs, Func<string, ServiceInput> inputOf)
{
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(20);

    /// <summary>The unchanged routed services whose pages still fail after the rollback of other services.</summary>
    public IEnumerable<ReleasedService> UnrecoveredSites => release.Services
        .Where(entry => entry is { Change: Change.None, Outcome: Outcome.Failed } && LastRollbackAt is not null)
        .Where(entry => RequestVerdicts.Of(inputOf(entry.ServiceId).Service) is { Evidence: > Evidence.Doubt });

    // The end of the last ordered rollback; null if none has completed.
    private DateTimeOffset? LastRollbackAt => release.Services
        .Where(entry => entry is { GoesBack: true, Outcome: Outcome.RolledBack })
        .Max(entry => inputOf(entry.ServiceId).Service?.UpdateStatus?.CompletedAt?.ToDateTimeOffset());

    /// <summary>The release does not count as rolled back before the pages that it has broken work again.</summary>
    public bool AwaitsRecovery(DateTimeOffset now) => now < LastRollbackAt + RecoveryTime && UnrecoveredSites.Any();

    /// <summary>Begins the rollback of a running release, if a failure asks for one. True if it has.</summary>
    public bool TryBegin()
    {
        var failed = release.Services.Where(ReleaseJudge.HasFailed).ToList();
        if (failed.Find(entry => IsGoingBack(entry) || BreaksUnchangedSite(entry)) is { } cause)
        {
            return TryBegin(cause, _ => null);
        }

        if (failed.Find(entry => entry.Change == Change.Updated && AsksForRollback(entry)) is not { } site)
        {
            return false;
        }

        // The routed service stays, as one with a volume does. The others that were released with it stay too.
        var input = inputOf(site.ServiceId);
        var dependencies = TransitiveDependencies.Of(input, input.Service!).ConvertAll(service => service.Id);
        return TryBegin(site, ObstacleOf);

        string? ObstacleOf(Workspace work) => work.Service.Id switch
        {
            var id when id == site.ServiceId => "its own rollback could not begin",
            var id when dependencies.Contains(id) => null,
            _ => $"it was released together with {site.Name}, which stays",
        };
    }

    /// <summary>The same for a failure soon after the release's success.</summary>
    public void BeginLate(ReleasedService cause)
    {
        var service = inputOf(cause.ServiceId).Service!;
        if (RolloutRules.ConfigOf(service).FailureAction == FailureAction.Rollback)
        {
            TryBegin(cause, ObstacleOf);
        }

        string? ObstacleOf(Workspace work) => work.Service switch
        {
            var other when !HasReleasedTasks(other) => "another command has changed it since the release",
            var other when ReachesData(other) =>
                "it may use a database or volume, on which its earlier version must not start again",
            _ => null,
        };
    }

    private bool TryBegin(ReleasedService cause, Func<Workspace, string?> otherObstacleOf)
    {
        var mayBegin = release is { IsGoingBack: false, RollbackTo: 0 }
            && RequestVerdicts.ManagersCanTest(inputOf(cause.ServiceId).AllNodes());
        if (!mayBegin)
        {
            return false;
        }

        release.IsGoingBack = true;
        foreach (var entry in release.Services.Where(entry => entry.Change != Change.None && !IsGoingBack(entry)))
        {
            var work = new Workspace(inputOf(entry.ServiceId));
            var obstacle = work.Service is { PendingDelete: false } && entry.Change != Change.Removed
                ? RollbackRules.ObstacleOf(work, release, entry) ?? otherObstacleOf(work)
                : "it was removed, and only a rollback by hand brings it back";
            entry.StaysBecause = obstacle ?? "";
            if (obstacle is null)
            {
                // An update that only waited for a failed dependency has not failed itself.
                entry.FollowsRollback = !ReleaseJudge.HasFailed(entry) || work.Service.DependencyWait is not null;
                entry.Reason = entry.FollowsRollback ? "" : entry.Reason;
                entry.Warning = entry.FollowsRollback ? "" : entry.Warning;
                entry.GoesBack = true;
                entry.Outcome = Outcome.Running;
            }
        }

        return true;
    }

    // Its own reconciler has restored an earlier spec.
    private bool IsGoingBack(ReleasedService entry) =>
        entry.Change == Change.Updated
        && inputOf(entry.ServiceId).Service is { Rollout.Failure.Length: > 0 } service
        && !HasReleasedTasks(service);

    private bool HasReleasedTasks(Service service) => specs.Services.Any(
        released => released.ServiceId == service.Id && RolloutRules.HaveSameTasks(service.Spec, released.Spec));

    // A rollback of this release cannot mend what an earlier one has broken.
    private bool BreaksUnchangedSite(ReleasedService entry) =>
        (entry.Change == Change.None || entry.KeepsTasks)
        && AsksForRollback(entry)
        && !inputOf(entry.ServiceId).Service!.RequestVerdict.IsRetry;

    private bool AsksForRollback(ReleasedService entry) =>
        inputOf(entry.ServiceId).Service is { RequestVerdict: not { IsRetry: true, IsUnchanged: true } } service
        && RequestVerdicts.HasFailed(service)
        && RolloutRules.UpdateOf(service.Spec).FailureAction == FailureAction.Rollback;

    // Many files declare no dependencies, so any volume or migration of the project counts.
    private bool ReachesData(Service service) =>
        release.Roles?.Migrations.Count > 0
        || ReadinessLabel.Of(service.Spec) is { ReachesData: true }
        || specs.Services.Any(other => SlowStartMarks.HasData(other.Spec.Task) && !DependsOn(other.Spec, service));

    private static bool DependsOn(ServiceSpec spec, Service service) =>
        spec.DependsOn.Any(dependency => dependency.Service == service.Spec.Annotations.Name);
}

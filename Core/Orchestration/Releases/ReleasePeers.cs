using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// The other services of a service's running release, and whether one is still restarting (REL-10). They are assessed
/// once, and only when a new task has failed. Pure.
/// </summary>
internal sealed class ReleasePeers(ServiceInput input)
{
    // An attempt that began before the peer was ready takes a while to fail.
    private static readonly TimeSpan AttemptTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan DefaultCheckInterval = TimeSpan.FromSeconds(30);

    // For a peer that has no health check, and is no dependency.
    private static readonly TimeSpan AssumedStartTime = TimeSpan.FromMinutes(1);

    private readonly Service _service = input.Service!;
    private readonly Release? _release = input.FindRelease();
    private DateTimeOffset? _readyAt;

    /// <summary>The service in its running release; null if it is in none.</summary>
    public ReleasedService? Entry => _release?.Services.FirstOrDefault(entry => entry.ServiceId == _service.Id);

    /// <summary>Its direct and indirect dependencies, whether or not the release changes them.</summary>
    public List<Service> Dependencies => field ??= TransitiveDependencies.Of(input, _service);

    /// <summary>Whether a peer is restarting, or was until a moment ago while the task existed.</summary>
    public bool AreRestarting(SwarmTask task)
    {
        _readyAt ??= Entry is { ExcusesExits: true } ? _release!.Services.Max(ReadyAt) : DateTimeOffset.MinValue;
        var lag = AttemptTime;
        if (task.IsUnhealthy())
        {
            lag += (task.Spec.Container.Healthcheck?.Interval).Or(DefaultCheckInterval);
        }

        return _readyAt > input.Now - lag && _readyAt > task.Meta?.CreatedAt?.ToDateTimeOffset();
    }

    public static ReleasePeers Of(Workspace work) => work.GetOrCreate(input => new ReleasePeers(input));

    public static bool ReportsReadiness(Service service) =>
        service.Spec.IsRouted()
        || service.Rollout?.Backend is not null
        || ReadinessLabel.Of(service.Spec) is not null
        || service.Spec.Task.Container?.Healthcheck?.Test is [not "NONE", ..];

    // The maximum while it is restarting, and the minimum if it explains no failure.
    private DateTimeOffset ReadyAt(ReleasedService entry)
    {
        var isPeer = entry.ServiceId != _service.Id && entry.Outcome is Outcome.Running or Outcome.Failed;
        if (!isPeer || input.FindDependency(entry.Name) is not { Service: { Spec.Schedule: null } peer } state)
        {
            return DateTimeOffset.MinValue;
        }

        if (TransitiveDependencies.Of(input, peer).Exists(dependency => dependency.Id == _service.Id))
        {
            return DateTimeOffset.MinValue;
        }

        var progress = RolloutProgress.AfterChange(ServiceAssessor.Assess(state), entry.Change == Change.None);
        if (entry is { Outcome: Outcome.Running, Reason: "" } && (ulong)progress.Current.Count < progress.Wanted)
        {
            return DateTimeOffset.MaxValue;
        }

        return progress.Current.Select(slot => ReadyAt(entry, peer, slot)).DefaultIfEmpty().Max();
    }

    private DateTimeOffset ReadyAt(ReleasedService entry, Service peer, SlotAssessment slot)
    {
        // Two services that crash for the same reason must not excuse each other.
        var isDependency = Dependencies.Exists(dependency => dependency.Id == peer.Id);
        var hasCrashed = slot.Task.FailureCount() > 0 || slot.FollowsFailure;
        if ((hasCrashed && !isDependency) || slot.IsStopped() || slot.Obstacle == SlotObstacle.NotRestarted)
        {
            return DateTimeOffset.MinValue;
        }

        var since = slot.Task.StateTime();
        if (slot.Phase == SlotPhase.Completed)
        {
            return since;
        }

        if (slot.Phase != SlotPhase.Ready || peer.IsJob())
        {
            return DateTimeOffset.MaxValue;
        }

        // New services have a first minute of their own.
        var isUpdate = entry.Change == Change.Updated || Entry!.Change == Change.Updated;
        if (ReportsReadiness(peer) || !isUpdate || since < _release!.StartedAt.ToDateTimeOffset())
        {
            return since;
        }

        return isDependency ? DateTimeOffset.MaxValue : since + AssumedStartTime;
    }
}

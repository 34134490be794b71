using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// How the rest of a service's stack stands. Its dependencies are those that it declares, and those with a writable
/// volume, since many files declare none. Pure.
/// </summary>
internal sealed class OtherServices
{
    /// <summary>The managers need this long to find that the node of a dependency is down.</summary>
    public static readonly TimeSpan OutageDetection = TimeSpan.FromSeconds(45);

    // A server answers from its open connections for a moment after a dependency has been told to stop.
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(15);

    private readonly DateTimeOffset _neededSince;

    /// <param name="input">The service.</param>
    /// <param name="stack">The names of the services of its stack.</param>
    /// <param name="release">The stack's running release; null for none.</param>
    /// <param name="workedAt">When the service last worked. It did without what was down by then.</param>
    /// <param name="mayBeNeeded">Replaces the rule for the services that it does not declare.</param>
    public OtherServices(
        ServiceInput input,
        IEnumerable<string> stack,
        Release? release,
        DateTimeOffset workedAt,
        Func<ServiceInput, bool>? mayBeNeeded = null)
    {
        _neededSince = workedAt - StopTime;
        var own = input.Service!;
        var declared = TransitiveDependencies.Of(input, own).ConvertAll(service => service.Spec.Annotations.Name);
        foreach (var name in declared.Union(stack).Where(name => name != own.Spec.Annotations.Name))
        {
            if (input.FindDependency(name) is not { Service: { Spec.Schedule: null } other } state)
            {
                continue;
            }

            var hasData = SlowStartMarks.HasData(other.Spec.Task);
            var needsOwn = TransitiveDependencies.Of(input, other).Exists(service => service.Id == own.Id);
            var isDependency = !needsOwn && (declared.Contains(name) || (mayBeNeeded?.Invoke(state) ?? hasData));
            var entry = release?.Services.FirstOrDefault(released => released.ServiceId == other.Id);
            HaveData |= hasData;
            if (entry is { Outcome: Outcome.Running, Reason: "" } && !(needsOwn && other.Wait() is not null))
            {
                HasChangedDependency |= isDependency;
                AssessChange(state, entry, isDependency);
            }

            if (isDependency && !other.IsJob())
            {
                AssessDependency(state);
            }
        }
    }

    /// <summary>The name of a dependency that is down, or of a service that the release is still starting.</summary>
    public string? Down { get; private set; }

    /// <summary>That service runs, and counts as starting only because it has data and no check.</summary>
    public bool IsDownUnchecked { get; private set; }

    /// <summary>When the last dependency became ready.</summary>
    public DateTimeOffset DependenciesReadyAt { get; private set; }

    /// <summary>The same, with the services that the release has changed.</summary>
    public DateTimeOffset AllReadyAt { get => Later(field, DependenciesReadyAt); private set; }

    public bool HaveData { get; }

    public bool HasChangedDependency { get; }

    /// <summary>The nodes that the dependencies serve from.</summary>
    public HashSet<string> DependencyNodes { get; } = [];

    /// <summary>A worker is ready from its creation on, although each of its runs renews its state.</summary>
    public static DateTimeOffset ReadySince(SwarmTask task) => task.Lifecycle()?.CleanExits > 0
        ? task.Meta.CreatedAt.ToDateTimeOffset()
        : Later(task.StateTime(), task.ReturnedAt?.ToDateTimeOffset() ?? default);

    private static DateTimeOffset Later(DateTimeOffset first, DateTimeOffset second) => first > second ? first : second;

    private void AssessChange(ServiceInput input, ReleasedService entry, bool isDependency)
    {
        var service = input.Service!;
        if (RequestVerdicts.FailsRequests(service) || (service.IsStopped() && service.PendingStart is null))
        {
            return;
        }

        var progress = RolloutProgress.AfterChange(ServiceAssessor.Assess(input), entry.Change == Change.None);
        var isMigrating = service.Spec.Task.Project is { IsMigration: true } && !progress.HasCompleted;
        var readyAt = progress.Current.Select(slot => ReadySince(slot.Task)).DefaultIfEmpty().Max();

        // Nothing shows when a database without a health check has started.
        var mayBeStarting = isDependency
            && SlowStartMarks.HasData(service.Spec.Task)
            && !ReleasePeers.ReportsReadiness(service)
            && !BackendRules.IsApplication(service.Spec)
            && !progress.HasCompleted
            && readyAt >= _neededSince;
        var isStarting = progress.Done < progress.Wanted || service.Wait() is not null || isMigrating;
        if (isStarting || mayBeStarting)
        {
            IsDownUnchecked |= Down is null && !isStarting;
            Down ??= entry.Name;
            return;
        }

        AllReadyAt = Later(AllReadyAt, readyAt);
    }

    private void AssessDependency(ServiceInput input)
    {
        var service = input.Service!;
        if (SkippedRuns.CountsAsCompleted(service)
            || (!service.IsStopped() && ReleaseJudge.HasRunToItsEnd(ServiceAssessor.Assess(input))))
        {
            return;
        }

        var ready = input.Tasks.Where(IsReady).ToList();
        if (ready.Count > 0)
        {
            DependenciesReadyAt = Later(DependenciesReadyAt, ready.Min(ReadySince));
            DependencyNodes.UnionWith(ready.Select(task => task.NodeId));
            return;
        }

        var changes = input.Tasks.Select(task => task.Meta).Append(service.Meta);
        var isRecent = changes.Any(meta => meta?.UpdatedAt?.ToDateTimeOffset() >= _neededSince)
            || input.Tasks.Any(task => task.IsWanted() && task.IsServing());
        if (isRecent)
        {
            Down ??= service.Spec.Annotations.Name;
        }

        bool IsReady(SwarmTask task) =>
            input.FindNode(task.NodeId) is { Status.State: NodeStatus.Types.State.Ready } node
            && TaskPhases.Of(task, node) == SlotPhase.Ready;
    }
}

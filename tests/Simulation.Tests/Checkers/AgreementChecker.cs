using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Simulation.Checkers;

/// <summary>
/// Problems, explanations, dependencies, releases and waits never contradict each other about a slot (ASM-1). They read
/// the store, so this asks them about the view after each entry that changes a service's tasks.
/// </summary>
internal sealed class AgreementChecker(Func<StoreView> current, TimeProvider time) : IChecker
{
    private readonly Dictionary<string, ulong> _checkedVersions = [];

    public void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        var view = current();
        var id = (now ?? old)!.ServiceId;
        if (view.Find<Service>(id) is not { PendingDelete: false } service
            || _checkedVersions.GetValueOrDefault(id) == view.Version)
        {
            return;
        }

        _checkedVersions[id] = view.Version;
        if (Contradictions(view, service, time.GetUtcNow()).FirstOrDefault() is { } contradiction)
        {
            throw new ViolationException(nameof(AgreementChecker), $"{service.Spec.Annotations.Name}: {contradiction}");
        }
    }

    private static IEnumerable<string> Contradictions(StoreView view, Service service, DateTimeOffset now)
    {
        var assessment = view.Assess(service, now);
        var serving = view.Tasks.OfService(service.Id).Where(task => Serves(view, service, task)).ToList();
        foreach (var slot in assessment.Slots)
        {
            var own = serving.FindAll(t => t.Slot == slot.Slot && (slot.NodeId.Length == 0 || t.NodeId == slot.NodeId));
            if (slot.IsServing != (own.Count > 0) || (slot.Phase == SlotPhase.Ready) != own.Contains(slot.Task))
            {
                yield return $"slot {slot.Slot}{slot.NodeId} is {slot.Phase}, and {own.Count} of its tasks serve";
            }
        }

        var ready = assessment.Slots.Count(slot => slot.IsServing);
        var explained = ServiceExplainer.Explain(service, ExplainInputs.Of(view, now)).Running;
        if (explained != (ulong)ready)
        {
            yield return $"{ready} slots serve, and the explanation counts {explained}";
        }

        // Waits, releases and dependants leave out the slots without a node (UPD-31).
        var progress = new RolloutProgress(assessment);
        var awaited = service.IsJob() ? progress : RolloutProgress.AfterChange(assessment, isUnchanged: true);
        var isReleased = IsReleased(view, service, now);

        // A release also waits until a container that was restarted in place has run steadily.
        var isSteady = awaited.Slots.All(
            slot => slot.Phase != SlotPhase.Ready || slot.Task.Lifecycle() is not { ConsecutiveFailures: > 0 });
        if (isReleased != (IsDone(awaited) && isSteady))
        {
            yield return $"a wait counts {awaited.Done} of {awaited.Wanted}, and a release's success is {isReleased}";
        }

        if (service.IsJob() || service.IsStopped() || service.Canary is not null)
        {
            yield break;
        }

        var problems = ServiceProblems.Of(view, service, null, now);
        if (problems.Ready != Math.Min(ready, problems.Desired))
        {
            yield return $"{ready} slots serve, and the problems count {problems.Ready}";
        }

        var isHealthy = IsHealthy(view, service, now);
        var mustBeHealthy = IsDone(progress) && progress.Exited is null && service.Wait() is null;
        if (isHealthy ? (ulong)ready < awaited.Wanted : mustBeHealthy)
        {
            yield return $"{ready} of {progress.Wanted} slots serve, and its health as a dependency is {isHealthy}";
        }
    }

    private static bool IsDone(RolloutProgress progress) =>
        progress.Done >= progress.Wanted && progress.Slots.All(progress.IsDone);

    // Independent of the code under test.
    private static bool Serves(StoreView view, Service service, SwarmTask task) =>
        task is { Status.State: TaskState.Running, DesiredState: <= TaskState.Complete, Lost: false }
        && task.Status.Container?.Lifecycle is null or { Phase: ContainerLifecycle.Types.Phase.Running }
        && (task.JobIteration?.Index ?? 0) == (service.JobStatus?.JobIteration?.Index ?? 0)
        && view.Find<Node>(task.NodeId) is { Status.State: not NodeStatus.Types.State.Down };

    // Without its thresholds of time.
    private static bool IsReleased(StoreView view, Service service, DateTimeOffset now)
    {
        var work = new Workspace(ServiceAssessments.InputOf(view, service, now));
        var judge = new SlotJudge(work, new ReleasedService(), releasedAt: now.AddYears(1))
        {
            MustComplete = service.IsJob(),
            Monitor = TimeSpan.MinValue,
            Deadline = TimeSpan.Zero,
            RunLimit = TimeSpan.Zero,
        };
        return judge.Decide().Outcome == Release.Types.Outcome.Succeeded;
    }

    private static bool IsHealthy(StoreView view, Service service, DateTimeOffset now)
    {
        var dependency = new ServiceDependency { Condition = ServiceDependency.Types.Condition.Healthy };
        var dependant = new Workspace(ServiceAssessments.InputOf(view, new Service { Id = "dependant" }, now));
        return new DependencyCheck(dependency, dependant).Of(ServiceAssessments.InputOf(view, service, now)) is null;
    }
}

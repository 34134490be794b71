using SwarmOrleans.Contracts;
using Condition = SwarmOrleans.Contracts.ServiceDependency.Types.Condition;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration;

/// <summary>Evaluates the condition of one dependency.</summary>
/// <param name="dependency">The dependency.</param>
/// <param name="dependant">The service that waits.</param>
internal sealed class DependencyCheck(ServiceDependency dependency, Workspace dependant)
{
    // A task is STARTING from just before its container starts until it is healthy, which may need the dependant.
    private static readonly TimeSpan AssumedStart = TimeSpan.FromSeconds(5);

    /// <summary>Why a service with that spec can never meet the condition; null if it can.</summary>
    public static string? Impossible(ServiceDependency dependency, ServiceSpec? spec) => spec switch
    {
        null => "does not exist",
        { Schedule: not null } => "is a scheduled job",
        { ReplicatedJob: null, GlobalJob: null, Task.Restart: null or { Condition: RestartPolicy.Types.RestartCondition.Any } } when dependency.Condition == Condition.Completed =>
            "never completes, because its restart condition is any",
        _ => null,
    };

    public static DependencyWait Waiting(ServiceDependency dependency) => new()
    {
        Service = dependency.Service,
        Message = $"waiting for {dependency.Service} to {dependency.Condition switch { Condition.Started => "start", Condition.Healthy => "be healthy", _ => "complete" }}",
    };

    /// <summary>Null if the condition is met.</summary>
    public DependencyWait? Of(ServiceInput? input)
    {
        var service = input?.Service is { PendingDelete: false } found ? found : null;
        if (Impossible(dependency, service?.Spec) is { } reason)
        {
            return Failed(reason);
        }

        if (service!.DependencyWait is { } its)
        {
            return its.Failed ? new DependencyWait { Service = its.Service, Message = its.Message, Failed = true, FailedTaskId = its.FailedTaskId } : Waiting(dependency);
        }

        var work = new Workspace(input!);
        return work.SpecVersion < dependant.Service.DependencyWait.SpecVersions.GetValueOrDefault(dependency.Service) ? Failed("was rolled back", LastFailure(work)) : OfTasks(work);
    }

    private DependencyWait? OfTasks(Workspace work)
    {
        var (service, open) = (work.Service, work.Service.IsPerNode() ? NodeTasks.OpenNodes(work) : null);
        var slots = CurrentSlots(work).Where(s => s.Updatable.Length > 0 && open?.Contains(s.Key) != false).ToList();
        var desired = service.Spec.Replicated?.Replicas ?? service.Spec.ReplicatedJob?.TotalCompletions ?? (ulong)Math.Max(1, open!.Count);
        var unmet = slots.FindAll(s => !Array.Exists(s.Updatable, t => Meets(work, t)));
        if ((ulong)(slots.Count - unmet.Count) >= desired)
        {
            return null;
        }

        var waited = unmet.SelectMany(s => s.Updatable).ToList();
        if (service.IsStopped() || waited.Exists(t => t.IsStopped()))
        {
            var wait = Waiting(dependency);
            wait.Message += $"; it is stopped until \"swarmctl service start {dependency.Service}\"";
            return wait;
        }

        if (dependency.Condition == Condition.Healthy && waited.Find(t => t.IsUnhealthy()) is { } unhealthy)
        {
            return Failed("is unhealthy", unhealthy);
        }

        // A kept task has ended and will not be replaced.
        if (unmet.SelectMany(s => s.Updatable).FirstOrDefault(work.IsKept) is { } ended)
        {
            return Failed(ended.Observed() == TaskState.Complete ? "has exited" : "has failed", ended);
        }

        return service.UpdateStatus?.State is State.Paused or State.RollbackPaused && LastFailure(work) is { } failure && !work.IsDirty(failure)
            ? Failed("has failed to update", failure)
            : Waiting(dependency);
    }

    private static IEnumerable<SlotView> CurrentSlots(Workspace work) => work.Service.IsJob()
        ? work.Slots.Where(k => JobFacts.StateOf(work, k) != JobSlotState.Free).Select(k => new SlotView(k, Array.FindAll(work.InSlot(k), t => JobFacts.IsCurrent(work, t))))
        : SlotView.Of(work).Select(s => s with { Updatable = Array.FindAll(s.Updatable, t => !work.IsDirty(t)) });

    private bool Meets(Workspace work, SwarmTask task)
    {
        if (task.Observed() == TaskState.Complete)
        {
            return dependency.Condition != Condition.Healthy || work.Service.IsJob();
        }

        if (dependency.Condition == Condition.Completed
            || !task.IsWanted()
            || TaskFacts.HasLostItsTasks(work.NodeOf(task)))
        {
            return false;
        }

        if (task.LivePhase() is not null)
        {
            return dependency.Condition == Condition.Started ? !task.IsStopped() : task.IsServing();
        }

        if (dependency.Condition != Condition.Started || task.Observed() != TaskState.Starting)
        {
            return task.Observed() == TaskState.Running;
        }

        var started = task.StateTime() + AssumedStart;
        if (started > work.Now)
        {
            dependant.Wake(started);
        }

        return started <= work.Now;
    }

    private static SwarmTask? LastFailure(Workspace work) => work.Tasks.Where(t => t.FailsRollout()).InTime().LastOrDefault();

    // Without the task's error, which may quote its command line and is redacted in support bundles.
    private DependencyWait Failed(string reason, SwarmTask? task = null) =>
        new() { Service = dependency.Service, Message = $"dependency {dependency.Service} {reason}", Failed = true, FailedTaskId = task?.Id ?? "" };
}

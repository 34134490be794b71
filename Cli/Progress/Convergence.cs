using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>A service's progress towards its desired state.</summary>
/// <param name="Done">Tasks that run as they are to; of a job, those that have completed.</param>
/// <param name="Wanted">Tasks that are to; null for a global service that has none yet.</param>
/// <param name="Slots">One for each slot or node, in order.</param>
/// <param name="IsJob">Its tasks come to an end.</param>
internal sealed record Convergence(ulong Done, ulong? Wanted, IReadOnlyList<SlotProgress> Slots, bool IsJob)
{
    public bool HasConverged => Done == Wanted;

    /// <summary>The task that stands for each of the slots.</summary>
    public IReadOnlyList<SwarmTask> Tasks { get; init; } = [];

    /// <summary>The number of tasks of earlier specs that still serve.</summary>
    public int OldServing { get; init; }

    /// <summary>A task that has exited with status 0; null for none.</summary>
    public SwarmTask? Exited => Tasks.FirstOrDefault(t => t.Status.State == TaskState.Complete);

    /// <summary>Every slot has a container of the current spec that restarts in place, in whatever phase.</summary>
    public bool HasAllContainers => (ulong)Tasks.Count(t => t.LivePhase() is not null) == Wanted;

    /// <summary>The warnings of its tasks, each once.</summary>
    public IEnumerable<string> Warnings => Slots.SelectMany(s => s.Warnings).Distinct();

    /// <summary>All tasks have exited with status 0 and are not restarted.</summary>
    public bool HasCompleted => HasConverged && Slots.All(s => !s.IsDone || s.State == TaskState.Complete);

    /// <param name="service">The service.</param>
    /// <param name="tasks">Its tasks that are as its spec says; those of earlier specs do not count.</param>
    public static Convergence Of(Service service, IEnumerable<SwarmTask> tasks)
    {
        var spec = service.Spec;
        var isJob = spec.ModeCase is ServiceSpec.ModeOneofCase.ReplicatedJob or ServiceSpec.ModeOneofCase.GlobalJob;
        var isGlobal = spec.ModeCase is ServiceSpec.ModeOneofCase.Global or ServiceSpec.ModeOneofCase.GlobalJob;
        var runsOnce = spec.Task?.Restart is { Condition: not RestartPolicy.Types.RestartCondition.Any };
        var iteration = service.JobStatus?.JobIteration?.Index ?? 0;

        // Of the tasks in one place, the one that is to run longest, and of those the one that has the longest way to go; then the newest.
        var current = tasks.Where(t => !isJob || (t.JobIteration?.Index ?? 0) == iteration).Where(t => t.IsCanary() == (service.Canary is not null))
            .GroupBy(t => (t.Slot, Node: isGlobal ? t.NodeId : ""))
            .OrderBy(g => g.Key.Slot).ThenBy(g => g.Key.Node, StringComparer.Ordinal)
            .Select(g => g.OrderByDescending(t => t.Meta?.CreatedAt)
                .MinBy(t => ((int)DesiredOf(t), isJob ? t.Status.State : Progress(t)))!)
            .Where(t => isJob || !isGlobal || !HasLeft(t))
            .ToList();
        var slots = current
            .Select(t => new SlotProgress(
                isGlobal ? t.NodeId : $"{t.Slot}", t.Status.State, ErrorOf(t), IsDone(t, isJob, runsOnce))
            {
                Warnings = t.Status.Warnings,
                ClosedPorts = t.Status.ClosedPorts?.Describe() ?? "",
            }).ToList();
        ulong? wanted = spec.ModeCase switch
        {
            ServiceSpec.ModeOneofCase.Replicated => service.Canary is null ? spec.Replicated.Replicas : service.CanaryReplicas(),
            ServiceSpec.ModeOneofCase.ReplicatedJob => spec.ReplicatedJob.TotalCompletions,
            _ => slots.Count == 0 ? null : (ulong)slots.Count,
        };
        return new Convergence((ulong)slots.Count(p => p.IsDone), wanted, slots, isJob) { Tasks = current };
    }

    // All ends rank the same, so that an earlier success does not hide a later failure.
    private static TaskState Progress(SwarmTask task) => task.Status.State > TaskState.Running ? TaskState.Complete : task.Status.State;

    // A global service has no task to wait for on a node that was drained or lost.
    private static bool HasLeft(SwarmTask task) =>
        DesiredOf(task) >= TaskState.Shutdown
        && task.Status.State is not (TaskState.Complete or TaskState.Failed or TaskState.Rejected);

    private static bool IsDone(SwarmTask task, bool isJob, bool runsOnce) => task.Status.State == TaskState.Complete
        ? isJob || (runsOnce && task.DesiredState != TaskState.Remove)
        : !isJob && task.IsServing() && DesiredOf(task) <= TaskState.Running;

    // A lost task counts as stopped.
    private static TaskState DesiredOf(SwarmTask task) =>
        task.Lost && task.DesiredState < TaskState.Shutdown ? TaskState.Shutdown : task.DesiredState;

    private static string ErrorOf(SwarmTask task) => task.IsLost ? SwarmTask.LostMessage : task.Status.Err;
}

/// <summary>One slot of a service, or one node of a global one.</summary>
/// <param name="Name">Number of the slot, or id of the node.</param>
/// <param name="State">State of its task.</param>
/// <param name="Error">What went wrong; empty when nothing did.</param>
/// <param name="IsDone">The task runs, or has completed its job.</param>
internal sealed record SlotProgress(string Name, TaskState State, string Error, bool IsDone)
{
    /// <summary>The agent's warnings about its task.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Which routed ports of its task are closed; empty for none.</summary>
    public string ClosedPorts { get; init; } = "";

    /// <summary>The error, or else the closed ports.</summary>
    public string Problem => Error.Length > 0 ? Error : ClosedPorts;
}

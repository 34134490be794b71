using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>A service with its tasks.</summary>
/// <param name="Service">The service.</param>
/// <param name="Tasks">All of them, old ones too.</param>
/// <param name="UpToDate">Those that are as its spec says.</param>
internal sealed record ServiceState(Service Service, IReadOnlyList<SwarmTask> Tasks, IReadOnlyList<SwarmTask> UpToDate)
{
    /// <summary>The ids of the nodes that are down.</summary>
    public IReadOnlySet<string> DownNodes { get; init; } = new HashSet<string>();

    public string Name => Service.Spec.Annotations.Name;

    /// <summary>The tasks that have a container on a node that is not down.</summary>
    public IEnumerable<SwarmTask> OnNodes => Tasks.Where(
        t => t.Status?.State is TaskState.Starting or TaskState.Running && !t.Lost && !DownNodes.Contains(t.NodeId));

    /// <summary>The number of tasks of earlier specs that still serve.</summary>
    public int OldServing => OnNodes
        .Where(t => t.IsServing() && t.DesiredState <= TaskState.Running)
        .ExceptBy(UpToDate.Select(t => t.Id), t => t.Id)
        .Count();

    public bool IsStoppingTasks => OnNodes.Any(t => t.DesiredState >= TaskState.Shutdown);

    /// <summary>The newest task of each slot.</summary>
    public IEnumerable<SwarmTask> Latest => Tasks.Where(t => t.DesiredState != TaskState.Remove).GroupBy(t => (t.Slot, t.Slot == 0 ? t.NodeId : ""))
        .Select(slot => slot.MaxBy(t => (t.DesiredState < TaskState.Shutdown && !t.Lost, t.Meta?.CreatedAt))!);

    /// <summary>The service will not converge by itself: its update is paused, or a task has ended without success and was not replaced.</summary>
    public bool HasStopped => Service.Spec.Schedule is null && !Convergence.Of(Service, UpToDate).HasConverged && (Service.UpdateStatus?.State is State.Paused or State.RollbackPaused
        || Latest.Any(t => t.DesiredState >= TaskState.Shutdown && t.Status.State != TaskState.Complete && (t.Slot > 0 || t.Status.State is TaskState.Failed or TaskState.Rejected)));
}

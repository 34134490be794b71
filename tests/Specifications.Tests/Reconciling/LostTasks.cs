using System.Collections.Immutable;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Specifications.Reconciling;

/// <summary>What becomes of the tasks of a node that is down, in services of every mode (NOD-3).</summary>
/// <param name="all">The service's tasks.</param>
/// <param name="nodes">The nodes.</param>
/// <param name="version">The service's spec version, or a job's iteration.</param>
/// <param name="isGlobal">A task's node is its slot.</param>
internal sealed class LostTasks(
    IEnumerable<TaskRow> all, ImmutableArray<NodeCondition> nodes, int version, bool isGlobal = false)
{
    /// <summary>A task after a unit of time.</summary>
    public static TaskRow Older(TaskRow task) =>
        task.HasEnded ? task : task with { SinceReturn = task.SinceReturn == 0 ? 1 : null };

    /// <summary>A task after another one got its node: that is the end of a lost task of the same slot.</summary>
    public static TaskRow AfterAssignment(TaskRow task, TaskRow assigned) =>
        IsKeptBeside(task, assigned) ? task with { Desired = TaskState.Shutdown } : task;

    /// <summary>No replacement is assigned once its predecessor's node is back.</summary>
    public bool MayAssign(TaskRow task) => !all.Any(other => IsKeptBeside(other, task) && !IsSilent(other));

    /// <summary>A task that cannot stay where it is.</summary>
    public TaskRow Stop(TaskRow task)
    {
        var isLost = task.IsAlive && nodes[task.Node] == NodeCondition.Down;
        var marked = task with { Lost = task.Lost || isLost };
        return isLost && CanContinue(task) ? marked : Stopped(marked);
    }

    /// <summary>A task after a manager has looked at its node.</summary>
    public TaskRow Review(TaskRow task)
    {
        if (!task.Lost)
        {
            return task;
        }

        var next = CanContinue(task) ? task : Stopped(task);
        return IsSilent(task) ? next : next with { Lost = false, SinceReturn = 0 };
    }

    /// <summary>A replacement that is not needed, because its predecessor continues.</summary>
    public bool IsWithdrawn(TaskRow task) =>
        all.Any(other => other.Lost && Replaces(task, other) && Review(other).IsWanted);

    private static bool IsKeptBeside(TaskRow task, TaskRow unassigned) =>
        unassigned.Node < 0 && task is { Lost: true, Desired: <= TaskState.Complete } && task.Slot == unassigned.Slot;

    private static TaskRow Stopped(TaskRow task) =>
        task.Desired < TaskState.Shutdown ? task with { Desired = TaskState.Shutdown } : task;

    private bool IsSilent(TaskRow task) => nodes[task.Node] is NodeCondition.Down or NodeCondition.Gone;

    private bool CanContinue(TaskRow task)
    {
        return task is { Desired: TaskState.Running or TaskState.Complete, HasEnded: false }
            && task.Version == version
            && nodes[task.Node] is not (NodeCondition.Drained or NodeCondition.Gone)
            && !all.Any(other => Replaces(other, task) && other.Observed >= TaskState.Assigned);
    }

    private bool Replaces(TaskRow other, TaskRow task) =>
        other != task
            && other.IsWanted
            && other.Version == version
            && (isGlobal ? other.Node == task.Node : other.Slot == task.Slot);
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>
/// Ends overlaps: when an up-to-date task of a slot runs, the others in it stop, and never before (DIR-8, UPD-7). SwarmKit goes by desired states and so
/// stops a healthy task whose replacement never ran (UPD-9).
/// </summary>
internal static class OverlapStep
{
    public static void Run(Workspace work)
    {
        foreach (var key in work.Slots)
        {
            var tasks = work.InSlot(key);
            if (tasks.Length > 1 && Array.FindAll(tasks, t => t.IsWanted()) is { Length: > 1 } wanted)
            {
                Resolve(work, wanted);
            }
        }
    }

    /// <summary>Tells the scheduler which tasks only wait for their successors, and so leave their nodes.</summary>
    public static void MarkReplaced(Workspace work)
    {
        foreach (var task in work.Tasks.Where(task => task.IsWanted()))
        {
            var isBeingReplaced = task.NodeId.Length > 0 && HasSuccessor(work, task) && !IsStaying(work, task);
            if (task.IsBeingReplaced != isBeingReplaced)
            {
                work.Edit(task).IsBeingReplaced = isBeingReplaced;
            }
        }
    }

    /// <summary>True when another task of the slot is there to stay.</summary>
    public static bool HasSuccessor(Workspace work, SwarmTask task) =>
        Array.Exists(work.InSlot(work.KeyOf(task)), other => other.Id != task.Id && IsStaying(work, other));

    /// <summary>True when a task of the slot is there to stay.</summary>
    public static bool HasStaying(Workspace work, SlotKey key) => Array.Exists(work.InSlot(key), t => IsStaying(work, t));

    /// <summary>The task that is to stay in a slot; null when none is.</summary>
    public static SwarmTask? Best(Workspace work, IEnumerable<SwarmTask> tasks) => tasks.Where(t => IsStaying(work, t))
        .OrderByDescending(t => t.Observed()).ThenByDescending(t => t.DesiredState).ThenBy(t => t.StateTime()).ThenBy(t => t.Id, StringComparer.Ordinal)
        .FirstOrDefault();

    /// <summary>A task that its slot can rely on: wanted, alive, up to date, on no node that it must leave, and not about to move.</summary>
    public static bool IsStaying(Workspace work, SwarmTask task) => IsViable(work, task) && !work.IsDirty(task) && !IsMoving(work, task);

    /// <summary>
    /// A start-first replacement is still unassigned: there may be no capacity for both tasks of the slot. Rebalance moves are
    /// excluded.
    /// </summary>
    public static bool WaitsForCapacity(Workspace work, SlotKey key) => !work.Moves.Contains(key) && NextWithoutNode(work, key) is { } next
        && Array.Exists(work.InSlot(key), t => t.Id != next.Id && t.IsWanted() && t.Observed() is >= TaskState.Assigned and <= TaskState.Running);

    /// <summary>The task of the slot that may start and has no node yet; null when there is none.</summary>
    public static SwarmTask? NextWithoutNode(Workspace work, SlotKey key) =>
        Array.Find(work.InSlot(key), t => t.Observed() < TaskState.Assigned && t.DesiredState == work.Goal && !work.IsDirty(t));

    /// <summary>The new tasks fail their requests, and the update is not one that goes on whatever fails.</summary>
    public static bool IsHeldByRequests(Workspace work) =>
        RequestVerdicts.NewTasksFail(work.Service) && Standbys.ActsOnFailure(work.Service);

    // For the sake of balance: as long as there is hope for its replacement.
    private static bool IsMoving(Workspace work, SwarmTask task) =>
        work.Moves.Count > 0 && work.Moves.Find(work.KeyOf(task)) is { } move && move.LeavingId == task.Id
        && work.Find(move.TaskId) is { } next && IsViable(work, next);

    private static bool IsViable(Workspace work, SwarmTask task) =>
        task.IsWanted() && !task.HasEnded() && (task.NodeId.Length == 0 || !TaskFacts.IsInvalid(work.NodeOf(task)));

    // An outdated task does not make way for a version that fails its requests in another slot (REL-14).
    private static bool FailsElsewhere(Workspace work, SwarmTask next) => IsHeldByRequests(work)
        && work.Tasks.Any(task => task.Id != next.Id && task.IsWanted() && task.IsServing() && !work.IsDirty(task))
        && !work.Service.RequestVerdict.FailsTest;

    private static void Resolve(Workspace work, SwarmTask[] wanted)
    {
        if (Best(work, wanted) is not { } best)
        {
            return;
        }

        var isRunning = best.IsServing()
            && !best.AwaitsTest
            && !(Array.Exists(wanted, work.IsDirty) && FailsElsewhere(work, best));
        foreach (var other in wanted)
        {
            if (other.Id == best.Id || !(isRunning || IsStaying(work, other)))
            {
                continue;
            }

            if (Standbys.Keeps(work, other))
            {
                work.SetAside(other, "the last old task stays on standby until the verdict on the new ones");
            }
            else
            {
                work.Stop(other, TaskState.Shutdown, "another task has taken over its slot");
            }
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>
/// Keeps a new task out of service until it has passed the swarm's test, while an old task is there (REL-18). The
/// leader opens the gate for a task that passes, and this step opens it when nothing is left to wait for.
/// </summary>
internal static class TestGate
{
    /// <summary>Whether a task of the current spec that starts now has to wait.</summary>
    public static bool Applies(Workspace work) => IsTested(work.Service) && HasOldTask(work);

    public static void Run(Workspace work)
    {
        var waiting = work.Tasks.Where(task => task.AwaitsTest && task.IsWanted()).ToList();
        if (waiting.Count == 0)
        {
            return;
        }

        // A task that a rollback or a later update has made outdated gets no traffic while another is left.
        var isTested = Applies(work);
        var hasOtherTask = work.Tasks.Concat(work.Standbys).Any(task => CanServe(work, task));
        foreach (var task in waiting.Where(task => work.IsDirty(task) ? !hasOtherTask : !isTested))
        {
            work.Edit(task).AwaitsTest = false;
        }
    }

    // A canary gets its share of the visitors at once, since that is its purpose.
    private static bool IsTested(Service service) =>
        RequestVerdicts.Of(service) is { IsUnchanged: false, Pages.Count: > 0 }
        && (RequestVerdicts.IsOpen(service) || RequestVerdicts.HasFailed(service))
        && service.Canary is null
        && Standbys.ActsOnFailure(service);

    private static bool HasOldTask(Workspace work) =>
        work.Tasks.Concat(work.Standbys).Any(task => CanServe(work, task) && work.IsDirty(task));

    // It may be restarting in place.
    private static bool CanServe(Workspace work, SwarmTask task) =>
        task is { AwaitsTest: false, DesiredState: TaskState.Running, Lost: false, Status.State: TaskState.Running }
        && !TaskFacts.HasLostItsTasks(work.NodeOf(task));
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>Replaces tasks that have ended or whose node cannot run them, as the restart policy says (RST-1 to RST-11).</summary>
internal static class RestartStep
{
    public static void Run(Workspace work)
    {
        foreach (var id in work.Tasks.Select(t => t.Id))
        {
            if (work.Find(id) is not { } task || !task.IsWanted() || !JobFacts.IsCurrent(work, task))
            {
                continue;
            }

            var node = work.NodeOf(task);
            if (HasEnded(work, task) || (task.NodeId.Length > 0 && TaskFacts.IsInvalid(node) && !IsDrainedGracefully(work, node) && !IsDone(work, task)))
            {
                Restart(work, task, node);
            }
        }

        ForgetEmptySlots(work);
    }

    /// <summary>Without any task left in it a slot has no past.</summary>
    public static void ForgetEmptySlots(Workspace work) =>
        work.Restarts.RemoveWhere(r => work.InSlot(new SlotKey(r.Slot, r.NodeId)).Length == 0);

    private static bool HasEnded(Workspace work, SwarmTask task) => work.Service.IsJob() ? task.Observed() > TaskState.Complete : task.HasEnded();

    // A job's success stays one, wherever its node is now.
    private static bool IsDone(Workspace work, SwarmTask task) => work.Service.IsJob() && task.Observed() == TaskState.Complete;

    // A replicated service's tasks leave a draining node a few at a time, and a global service's last.
    private static bool IsDrainedGracefully(Workspace work, Node? node) =>
        !work.Service.IsJob() && TaskFacts.IsDraining(node);

    private static void Restart(Workspace work, SwarmTask task, Node? node)
    {
        // A task that fails before its own delay has passed waits for it, or a missing image would be tried without pause.
        if (work.Starts.Find(task.Id) is { } pending && pending.NotBefore.ToDateTimeOffset() > work.Now)
        {
            work.Wake(pending.NotBefore.ToDateTimeOffset());
            return;
        }

        var reason = task.HasEnded() ? TaskReasons.OfEnd(task) : TaskReasons.OfInvalid(node)!;
        LostTaskStep.StopOrMark(work, task, reason);
        if (task.NodeId.Length > 0 && node is null && !task.HasEnded())
        {
            TaskEnds.End(work.Edit(task), TaskState.Orphaned, work.Timestamp);
        }

        // Uses the stored end state, so that the decision is repeatable.
        if (!RestartPolicies.IsDue(work, work.Find(task.Id)!) || OverlapStep.HasSuccessor(work, task))
        {
            return;
        }

        var replacement = StartStep.Inherit(work, work.Create(work.KeyOf(task), TaskState.Ready, reason), task);
        work.Replaced++;
        var isMoved = (task.NodeId.Length > 0 && TaskFacts.IsInvalid(node)) || RestartPolicies.EndedWhileLost(task);
        StartStep.Delay(work, replacement, isMoved ? TimeSpan.Zero : task.Spec?.Restart?.Delay.Or(NormalSpec.DefaultRestartDelay) ?? NormalSpec.DefaultRestartDelay);
        Record(work, task, replacement);
    }

    private static void Record(Workspace work, SwarmTask ended, SwarmTask replacement)
    {
        var policy = ended.Spec?.Restart;
        if (policy is null
            || policy.MaxAttempts == 0 || !ended.HasEndedItself() || RestartPolicies.EndedWhileLost(ended))
        {
            return;
        }

        var key = work.KeyOf(ended);
        var history = work.Restarts.Find(key) ?? work.Restarts.Put(new SlotRestarts { Slot = key.Slot, NodeId = key.NodeId });
        if (history.SpecVersion != RestartPolicies.VersionOf(replacement))
        {
            history.SpecVersion = RestartPolicies.VersionOf(replacement);
            history.Total = 0;
            history.Times.Clear();
        }

        history.Total++;
        var window = policy.Window.Or(TimeSpan.Zero);
        if (window > TimeSpan.Zero)
        {
            var old = history.Times.Where(t => t.ToDateTimeOffset() < work.Now - window).ToList();
            old.ForEach(t => history.Times.Remove(t));
            history.Times.Add(work.Timestamp);
        }
    }
}

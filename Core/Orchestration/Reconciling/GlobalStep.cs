using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Images;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Reconciling;

/// <summary>
/// Keeps one task on every fitting node (GLO-1 to GLO-8). A node that joins, returns or changes goes through the same decision as everything else, so that
/// its task obeys the update's parallelism too (SwarmKit passes it by: GLO-4).
/// </summary>
internal static class GlobalStep
{
    public static void Run(Workspace work)
    {
        NodeTasks.RemoveOfGoneNodes(work);
        var fit = new NodeFit(work);
        var prefetch = new PrefetchStep(work, UpdateStep.ConfigOf(work.Service));
        var kept = new HashSet<string>(StringComparer.Ordinal);
        var replacements = new ReplacementCheck(work);
        var fitsNowhere = !work.Nodes.Any(n => !TaskFacts.IsInvalid(n) && fit.MatchesPlacement(n) && fit.IsEquipped(n));
        foreach (var task in work.Tasks)
        {
            var node = work.NodeOf(task);
            if (GlobalDrain.Keeps(work, task) && fit.MatchesConstraints(node!))
            {
                continue;
            }

            var isProtected = fitsNowhere
                && !TaskFacts.IsInvalid(node)
                && replacements.Protects(task)
                && fit.MatchesConstraints(node!);
            if (isProtected || (!TaskFacts.IsInvalid(node) && prefetch.IsIrreplaceable(task)))
            {
                // The update stops at this slot, instead of leaving the service without a task (UPD-20, UPD-21).
                kept.Add(task.NodeId);
            }
            else if (task.IsWanted() && (TaskFacts.IsInvalid(node) || !fit.MatchesPlacement(node!) || IsOver(work, task, node!, fit)))
            {
                var reason = TaskReasons.OfInvalid(node) ?? $"{node!.DisplayName()} is no longer eligible";

                // What never reached its node is no past of the slot: the node gets another when it is open again, whatever the restart policy says.
                if (task.Observed() < TaskState.Assigned)
                {
                    work.Stop(task, TaskState.Remove, reason);
                }
                else
                {
                    LostTaskStep.StopOrMark(work, task, reason);
                }
            }
        }

        RestartStep.Run(work);
        OverlapStep.Run(work);
        var open = NodeTasks.OpenNodes(work);
        var slots = SlotView.Of(work).FindAll(s => open.Contains(s.Key) || kept.Contains(s.Key.NodeId));
        UpdateStep.Run(work, slots);
        foreach (var key in open.Except(slots.Select(s => s.Key)))
        {
            StartStep.Create(work, key, TaskReasons.NodeWithoutTask);
        }
    }

    // A node that is paused (GLO-6), or has lost a plugin, keeps what runs on it, but gets nothing in its place: what waits for it would hold up an update.
    // A node that awaits its upgrade also keeps a task that is out of date.
    private static bool IsOver(Workspace work, SwarmTask task, Node node, NodeFit fit)
    {
        var isEquipped = fit.IsEquipped(node);
        var isOnNode = task.Observed() is >= TaskState.Assigned and <= TaskState.Running;
        if (isOnNode)
        {
            return !isEquipped && work.IsDirty(task) && !fit.AwaitsUpgrade(node);
        }

        return !isEquipped || !TaskFacts.IsOpen(node);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>
/// Applies a service's last stop, start or restart once to each slot (LIF-5). The agent carries it out for a container
/// that restarts in place; any other task is shut down or replaced.
/// </summary>
internal static class CommandStep
{
    /// <summary>Applies a start or restart. No hold may forbid it.</summary>
    public static void Start(Workspace work)
    {
        if (work.Service.IsJob() || work.Service.Command is not { Action: not Action.Stop } command)
        {
            return;
        }

        foreach (var key in work.Slots)
        {
            var tasks = Array.FindAll(work.InSlot(key), task => task.DesiredState < TaskState.Remove);
            if (tasks.Length > 0 && Array.TrueForAll(tasks, task => IsBehind(task, command)))
            {
                Start(work, key, tasks, command);
            }
        }
    }

    /// <summary>Applies a stop, whatever holds the service.</summary>
    public static void Stop(Workspace work)
    {
        if (work.Service.Command is not { Action: Action.Stop } command)
        {
            return;
        }

        foreach (var task in work.Tasks.Where(task => task.DesiredState < TaskState.Shutdown))
        {
            var node = work.NodeOf(task);
            var mustLeave = node is null or { Spec.Availability: NodeSpec.Types.Availability.Drain };
            if (task.LivePhase() is null || mustLeave)
            {
                ShutDown(work, task, command);
            }
            else if (IsBehind(task, command))
            {
                work.Edit(task).Command = command;
            }

            if (task.NodeId.Length > 0 && TaskFacts.HasLostItsTasks(node))
            {
                LostTaskStep.StopOrMark(work, work.Find(task.Id)!, TaskReasons.OfInvalid(node)!);
            }
        }
    }

    private static void Start(Workspace work, SlotKey key, SwarmTask[] tasks, ServiceCommand command)
    {
        var wasStopped = Array.Exists(tasks, task => task.Command?.Action == Action.Stop);
        var hasTask = false;
        foreach (var task in tasks.Where(task => task.DesiredState < TaskState.Shutdown))
        {
            if (MustBeReplaced(work, task, command, wasStopped))
            {
                ShutDown(work, task, command);
            }
            else
            {
                work.Edit(task).Command = command;
                hasTask = true;
            }
        }

        work.Restarts.Remove(key);
        if (hasTask)
        {
            return;
        }

        if (IsUsable(work, key))
        {
            StartStep.Create(work, key, ReasonOf(command));
        }
        else
        {
            work.Edit(SlotView.Newest(tasks)!).Command = command;
        }
    }

    private static bool MustBeReplaced(Workspace work, SwarmTask task, ServiceCommand command, bool wasStopped)
    {
        if (task.HasEnded() || TaskPhases.IsStranded(task))
        {
            return true;
        }

        if (task.LivePhase() is null)
        {
            return command.Action == Action.Restart && task.Observed() >= TaskState.Starting;
        }

        // An outdated container must not run for a moment before an update replaces it.
        return (wasStopped || task.IsStopped()) && work.IsDirty(task);
    }

    // The steps of the service's mode decide about a canary's slot, and about a node that takes no task.
    private static bool IsUsable(Workspace work, SlotKey key)
    {
        if (key.NodeId.Length == 0)
        {
            return key.Slot <= Canaries.SlotBase;
        }

        var fit = new NodeFit(work);
        return work.FindNode(key.NodeId) is { } node
            && TaskFacts.IsOpen(node)
            && fit.MatchesPlacement(node)
            && fit.IsEquipped(node);
    }

    private static void ShutDown(Workspace work, SwarmTask task, ServiceCommand command)
    {
        work.NoteStop(task, ReasonOf(command));
        var stopping = work.Edit(task);
        stopping.DesiredState = TaskState.Shutdown;
        stopping.StopTimeout = command.StopTimeout;
    }

    private static bool IsBehind(SwarmTask task, ServiceCommand command) =>
        (task.Command?.Sequence ?? 0) < command.Sequence;

    private static string ReasonOf(ServiceCommand command) =>
        $"the service was told to {command.Action.ToString().ToLowerInvariant()}";
}

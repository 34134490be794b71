using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Decides which tasks of a node are unconfirmed (ASM-3). Null stands for none. Pure.</summary>
internal static class TaskConfirmations
{
    /// <summary>The node's status is from an earlier boot of its machine.</summary>
    public static bool PredatesBoot(Node? node, string machineStart) =>
        machineStart.Length > 0 && node?.Status?.MachineStart is { Length: > 0 } stored && stored != machineStart;

    /// <summary>All tasks that may have run. The agent repeats its stored states before it has checked them.</summary>
    public static UnconfirmedTasks? AfterAbsence(StoreView view, Node node, DateTimeOffset now)
    {
        var running = view.Tasks.OfNode(node.Id)
            .Where(task => task.ServiceId.Length > 0 && task.Observed() is TaskState.Starting or TaskState.Running);
        var unconfirmed = new UnconfirmedTasks
        {
            TaskIds = { running.Select(task => task.Id).Order(StringComparer.Ordinal) },
            Since = StartOf(node.Status?.Unconfirmed, now),
        };
        return unconfirmed.TaskIds.Count > 0 ? unconfirmed : null;
    }

    /// <summary>A quick restart of swarmd alone changes nothing.</summary>
    public static UnconfirmedTasks? AtRegistration(
        StoreView view, Node node, SessionRequest request, DateTimeOffset now)
    {
        if (request.MachineStart.Length == 0)
        {
            // A Docker engine would never confirm them.
            return null;
        }

        var stored = node.Status?.Unconfirmed;
        var wasAway = stored is { IsShuttingDown: true }
            ? view.Find<NodeSession>(node.Id)?.AgentId != request.AgentId
            : TaskFacts.IsDown(node);
        return wasAway || PredatesBoot(node, request.MachineStart) ? AfterAbsence(view, node, now) : stored?.Clone();
    }

    public static UnconfirmedTasks? AfterReport(
        UnconfirmedTasks? stored, UpdateTaskStatusRequest report, DateTimeOffset now)
    {
        if (report.IsShuttingDown || stored is { IsShuttingDown: true })
        {
            return new UnconfirmedTasks { IsShuttingDown = true, Since = StartOf(stored, now) };
        }

        var left = (stored?.TaskIds ?? []).Except(report.ConfirmedTaskIds).ToList();
        return left.Count > 0 ? new UnconfirmedTasks { TaskIds = { left }, Since = stored!.Since } : null;
    }

    private static Timestamp StartOf(UnconfirmedTasks? stored, DateTimeOffset now) =>
        stored is { IsShuttingDown: true } ? stored.Since : now.ToTimestamp();
}

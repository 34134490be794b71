using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Volumes;
using Phase = SwarmOrleans.Contracts.TaskExplanation.Types.Phase;

namespace SwarmOrleans.Orchestration.Explaining;

/// <summary>Explains why a task is not running. Pure.</summary>
public static class TaskExplainer
{
    /// <summary>The default number of nodes to show.</summary>
    public const int DefaultNodes = 20;

    /// <summary>Maximum number of nodes that are shown.</summary>
    public const int MaxNodes = 1000;

    /// <summary>Why the task does not run, or that nothing keeps it from running.</summary>
    /// <param name="task">The task.</param>
    /// <param name="input">The view.</param>
    /// <param name="limit">Maximum number of nodes to show; the counts are of all nodes.</param>
    public static TaskExplanation Explain(SwarmTask task, ExplainInput input, int limit = DefaultNodes)
    {
        var explanation = new TaskExplanation
        {
            TaskId = task.Id,
            ServiceId = task.ServiceId,
            ServiceName = task.ServiceAnnotations?.Name ?? "",
            Slot = task.Slot,
            NodeId = task.NodeId,
            NodeName = NameOf(task.NodeId, input),
            DesiredState = task.DesiredState,
            State = task.Observed(),
            Phase = PhaseOf(task),
        };
        if (explanation.Phase == Phase.Placing && !VolumeMessages.IsWaiting(task))
        {
            explanation.Placement = new NodeEvaluator(task, input).Explain(limit);
        }

        explanation.Summary = Summarize(task, explanation, input) + ReadinessNotes(task);
        return explanation;
    }

    /// <summary>Where the task is on its way.</summary>
    internal static Phase PhaseOf(SwarmTask task) => task switch
    {
        _ when task.HasEnded() => Phase.Ended,
        _ when task.IsStandby => Phase.Running,
        _ when !task.IsWanted() => Phase.Stopping,
        _ when task.IsServing() => Phase.Running,
        _ when task.IsStopped() => Phase.Stopped,
        { DesiredState: TaskState.Ready } when task.Observed() == TaskState.Ready => Phase.Held,
        _ when task.Observed() >= TaskState.Assigned => Phase.Starting,
        _ when task.Cause() == StatusCause.Network => Phase.Allocating,
        _ => Phase.Placing,
    };

    /// <summary>Why a task of that placement has no node, or that it will have one.</summary>
    internal static string Summarize(SwarmTask task, PlacementExplanation placement, string nodeName)
    {
        if (task.NodeId.Length == 0)
        {
            return placement.FittingNodes == 0
                ? placement.Text + Plugins(placement)
                : string.Create(
                    CultureInfo.InvariantCulture, $"{placement.FittingNodes} of {placement.Nodes} nodes can run it: the scheduler has not placed it yet");
        }

        return placement switch
        {
            { Nodes: 0 } => $"preassigned node {task.NodeId} is not in the swarm",
            { FittingNodes: > 0 } => $"preassigned node {nodeName} can run it: the scheduler has not placed it yet",
            _ => $"preassigned node {nodeName} cannot run it: {string.Join("; ", placement.ShownNodes.SelectMany(n => n.Refusals).Select(r => r.Detail))}",
        };
    }

    // The count says that some are missing, not which.
    private static string Plugins(PlacementExplanation placement) =>
        placement.Rules.FirstOrDefault(r => r.Rule == PlacementRule.Plugins) is { } rule ? $": {rule.Asks}" : "";

    private static string Summarize(SwarmTask task, TaskExplanation explanation, ExplainInput input)
    {
        var note = task.Status?.Err is { Length: > 0 } error ? $": {error}" : "";
        if (task.IsLost && task.DesiredState <= TaskState.Complete)
        {
            return $"it is lost: node {explanation.NodeName} is DOWN. "
                + "It continues if that node returns before a replacement is assigned";
        }

        if (task.IsStandby && !task.HasEnded())
        {
            return $"it is on standby on node {explanation.NodeName}: it gets requests only while its successors fail";
        }

        switch (explanation.Phase)
        {
            case Phase.Allocating:
            case Phase.Placing when explanation.Placement is null:
                return task.Status!.Err;
            case Phase.Placing:
                return Summarize(task, explanation.Placement, explanation.NodeName);
            case Phase.Held:
                return Hold(task, explanation, input);
            case Phase.Ended:
                return $"it has ended, {Word(task.Observed())}{note}";
            case Phase.Stopping:
                return task.NodeId.Length == 0 ? "it is no longer needed" : $"it is stopping on node {explanation.NodeName}";
        }

        var node = input.FindNode(task.NodeId);
        return node switch
        {
            null => $"node {task.NodeId} is no longer in the swarm: its service replaces the task",
            _ when TaskFacts.IsDown(node) => $"node {explanation.NodeName} is DOWN: its service replaces it",
            _ when NodeConditions.OfEngine(node) is { } engine =>
                $"it was last {Word(task.Observed())} on node {explanation.NodeName}, where {engine.Message}",
            _ when TaskPhases.IsUnconfirmed(task, node) => $"it is unconfirmed: {TaskPhases.WhyUnconfirmed(node)}",
            _ when explanation.Phase == Phase.Running =>
                $"it runs on node {explanation.NodeName}{Restarts(task)}{Warnings(task)}",
            _ when task.LivePhase() is { } phase =>
                $"its container is {Word(phase)} on node {explanation.NodeName}{note}{Restarts(task)}",
            _ => $"it is starting on node {explanation.NodeName} ({Word(task.Observed())}){note}",
        };
    }

    private static string Hold(SwarmTask task, TaskExplanation explanation, ExplainInput input)
    {
        var start = input.FindProgress(task.ServiceId)?.Starts.FirstOrDefault(s => s.TaskId == task.Id);
        if (start is null)
        {
            return "it is ready and waits for its service to start it";
        }

        var isDelayed = start.NotBefore.ToDateTimeOffset() > input.Now;
        explanation.Until = isDelayed ? start.NotBefore : start.GiveUpAt;
        return isDelayed
            ? $"it is ready, and starts after the restart delay, at {Time(explanation.Until)}"
            : $"it is ready, and starts when the previous task has stopped, at {Time(explanation.Until)} at the latest";
    }

    // The error of a task that is not ready names its closed ports already.
    private static string ReadinessNotes(SwarmTask task)
    {
        var notes = "";
        if (!task.HasEnded() && task.Status?.ClosedPorts?.Describe() is { } closed && closed != task.Status.Err)
        {
            notes += $"; {closed}";
        }

        if (task.Status?.HealthOutput is { Length: > 0 } output)
        {
            notes += $"; its health check printed: {output}";
        }

        return notes;
    }

    private static string Restarts(SwarmTask task) => task.Lifecycle() is { Restarts: > 0 } lifecycle
        ? FormattableString.Invariant($"; restarts: {lifecycle.Restarts}; last exit: {lifecycle.LastExit?.Describe()}")
        : "";

    private static string Warnings(SwarmTask task) =>
        string.Concat(task.Status.Warnings.Select(w => $"; warning: {w}"));

    private static string NameOf(string nodeId, ExplainInput input) =>
        nodeId.Length == 0 ? "" : input.FindNode(nodeId) is { } node ? node.DisplayName() : nodeId;

    private static string Word(System.Enum state) => state.ToString().ToUpperInvariant();

    private static string Time(Timestamp time) => time.ToDateTimeOffset().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}

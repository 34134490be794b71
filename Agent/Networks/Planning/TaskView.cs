using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Everything in the managers' state from which one task's routes, backends and DNS records follow.</summary>
/// <param name="Task">The task.</param>
/// <param name="Node">Its node, if that is listed.</param>
/// <param name="Service">Its service, if that is listed.</param>
/// <param name="IsServed">That service has an open task on a reachable node.</param>
/// <param name="Avoidance">What this node has found out about the task's node.</param>
internal readonly record struct TaskView(
    NetworkTask Task, NetworkNode? Node, NetworkService? Service, bool IsServed, NodeAvoidance Avoidance)
{
    public bool IsReachable => Node is { IsDown: false };

    /// <summary>It is lost and not replaced, and gets traffic while its machine answers probes (NET-21).</summary>
    public bool IsKept { get; init; }

    public static TaskView Of(NetworkState state, NetworkTask task)
    {
        var service = state.Services.GetValueOrDefault(task.ServiceId);
        var isServed = service is not null && state.IsServed(service.Id);
        var node = state.Nodes.GetValueOrDefault(task.NodeId);
        var avoidance = node is not null ? state.AvoidanceOf(node.Id) : default;

        // Its node is DOWN a moment before it is marked as lost.
        var isLost = task.IsLost || (task.IsOpen && node?.IsDown == true);
        return new TaskView(task, node, service, isServed, avoidance)
        {
            IsKept = isLost && service is not null && node is not null,
        };
    }

    public bool AnswersWhileLost(bool isEncrypted) => IsKept && !IsAvoided(isEncrypted);

    /// <summary>No agent reports a lost task's health, so it is a backend only if its service has no other.</summary>
    public bool IsLastResort(bool isEncrypted) => AnswersWhileLost(isEncrypted) && !IsServed;

    public bool IsAvoided(bool isEncrypted) => Avoidance.On(isEncrypted) != Networks.Avoidance.None;
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Decides whether this node withdraws its backends (NET-18): during a shutdown, and after a boot for as long as the
/// managers list a container from before it as a backend. Not thread-safe.
/// </summary>
internal sealed class NodeWithdrawal
{
    private readonly HashSet<string> _notStarted = [];
    private bool _awaitsManagers;

    public bool IsShuttingDown { get; set; }

    /// <summary>The open tasks of the node whose services have one on another node that is not avoided.</summary>
    public static List<string> TasksWithOtherReplicas(NetworkState state, string nodeId)
    {
        var own = state.TasksOfNode(nodeId).Select(id => state.Tasks[id]).Where(task => task.IsOpen);
        return
        [
            .. own.Where(task => state.Services.ContainsKey(task.ServiceId))
                .GroupBy(task => task.ServiceId, task => task.Id)
                .Where(service => state.TasksOfService(service.Key).Any(id => IsOtherReplica(state.Tasks[id])))
                .SelectMany(service => service),
        ];

        bool IsOtherReplica(NetworkTask task) => task.IsOpen && task.NodeId != nodeId && state.IsReachable(task)
            && state.AvoidanceOf(task.NodeId).Plain == Avoidance.None;
    }

    /// <summary>The containers of these tasks ran before the boot.</summary>
    public void NoteBoot(IEnumerable<string> taskIds)
    {
        _notStarted.UnionWith(taskIds);
        _awaitsManagers = _notStarted.Count > 0;
    }

    public void NoteStarted(string taskId) => _notStarted.Remove(taskId);

    /// <summary>The state has just come from a manager.</summary>
    public void NoteAssignments(NetworkState state)
    {
        _awaitsManagers = false;
        _notStarted.RemoveWhere(id => !state.Tasks.ContainsKey(id));
    }

    public bool IsWithdrawn(NetworkState state) =>
        IsShuttingDown || _awaitsManagers || _notStarted.Any(state.IsListedAsOpen);
}

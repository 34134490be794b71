using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

/// <summary>Finds the manager that can reach a task: the routing of a <see cref="TaskGrain"/>, without Orleans.</summary>
internal sealed class TaskRouter(ISwarmStore store)
{
    public string? ManagerOf(string taskId) => store.Current is var view && view.Find<SwarmTask>(taskId) is { } task ? view.Find<NodeSession>(task.NodeId)?.ManagerId : null;
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Client;

/// <summary>A node's status as reported by the managers.</summary>
/// <param name="Role">Manager or worker, as it is.</param>
/// <param name="State">Ready or down.</param>
/// <param name="Availability">Active, paused or drained.</param>
/// <param name="IsLeader">It leads the managers.</param>
/// <param name="Tasks">Tasks that run on it.</param>
internal sealed record SwarmNodeView(NodeRole Role, NodeStatus.Types.State State, NodeSpec.Types.Availability Availability, bool IsLeader, int Tasks)
{
    public bool IsReady => State == NodeStatus.Types.State.Ready;

    /// <summary>In the words of <c>swarmctl</c>.</summary>
    public override string ToString() => string.Join(
        ", ",
        State.ToString().ToUpperInvariant(),
        IsLeader ? "leader" : Role.ToString().ToLowerInvariant(),
        Tasks == 1 ? "1 task" : $"{Tasks} tasks",
        Availability.ToString().ToUpperInvariant());
}

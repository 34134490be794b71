using Type = SwarmOrleans.Contracts.NodeCondition.Types.Type;

namespace SwarmOrleans.Contracts;

/// <summary>What a node's conditions mean for its tasks, and their names.</summary>
public static class NodeConditions
{
    /// <summary>The conditions that hold now. Those of a DOWN node are only its last report.</summary>
    public static IReadOnlyList<NodeCondition> Current(NodeStatus? status)
    {
        if (status is null || status.State == NodeStatus.Types.State.Down)
        {
            return [];
        }

        return status.Conditions;
    }

    /// <summary>Set while the node's engine is unresponsive. The node then gets no tasks.</summary>
    public static NodeCondition? OfEngine(Node? node)
    {
        var conditions = Current(node?.Status);
        return conditions.Count == 0 ? null : conditions.FirstOrDefault(c => c.Type == Type.EngineUnresponsive);
    }

    /// <summary>The node is short of a resource, which makes it the last choice for a task.</summary>
    public static bool IsUnderPressure(Node? node)
    {
        var conditions = Current(node?.Status);
        return conditions.Count > 0 && conditions.Any(c => c.Type != Type.EngineUnresponsive);
    }

    /// <summary>One word, as in <c>DiskPressure</c>.</summary>
    public static string NameOf(NodeCondition condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return Enum.IsDefined(condition.Type) ? condition.Type.ToString() : nameof(Type.Unknown);
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Placing;

/// <summary>Keeps a task off nodes whose agent would ignore one of its settings, or refuses one-off tasks.</summary>
internal sealed class LevelFilter(ServiceSpec spec, uint level) : PlacementFilter(
    PlacementRule.Capabilities, "unsupported service setting on 1 node", "unsupported service setting on {0} nodes")
{
    public override bool IsStatic => true;

    public override string Requirement => $"support for {Key}";

    /// <summary>Equal for filters that accept the same nodes.</summary>
    public string Key { get; } = SpecLevels.SettingsAbove(ProtocolLevels.Engine, spec);

    private bool NeedsExec => spec.Task?.OneOff is not null;

    /// <summary>Null if every node can run the service.</summary>
    public static LevelFilter? For(ServiceSpec spec)
    {
        var level = SpecLevels.Of(spec);
        return level == ProtocolLevels.Engine ? null : new LevelFilter(spec, level);
    }

    public static LevelFilter? For(SwarmTask task) => For(
        new ServiceSpec { Annotations = task.ServiceAnnotations, Task = task.Spec, Endpoint = task.Endpoint?.Spec });

    public override bool Passes(NodeLoad node) => Passes(node.Node);

    public override string Describe(NodeLoad node) => Refusal(node.Node) ?? "";

    /// <summary>Whether the node's swarmd can run the task once it is upgraded.</summary>
    public bool AwaitsUpgrade(Node? node) => node.RunsSwarmd() && node.Level() < level;

    /// <summary>Null if the node can run the task.</summary>
    public string? Refusal(Node? node)
    {
        if (Passes(node))
        {
            return null;
        }

        var missing = SpecLevels.SettingsAbove(node.Level(), spec);
        if (node.IsEngine())
        {
            return $"it is a stock Docker engine, which does not support {missing}; "
                + "run swarmd on it (swarmctl node convert)";
        }

        return missing.Length > 0
            ? $"its swarmd does not support {missing}; finish the upgrade with swarmctl cluster upgrade"
            : "its swarmd runs with --disable-exec, and takes no one-off tasks";
    }

    private bool Passes(Node? node) => node.Level() >= level && (!NeedsExec || node.AllowsExec());
}

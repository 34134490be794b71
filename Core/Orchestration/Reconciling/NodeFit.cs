using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;

namespace SwarmOrleans.Orchestration;

/// <summary>
/// Which nodes get a task of a service with one task per node. Unlike SwarmKit it looks at platforms and plugins too, so that no task waits forever on a node
/// that can never run it (GLO-8).
/// </summary>
internal sealed class NodeFit
{
    private readonly ConstraintSet _constraints;
    private readonly PlatformSet _platforms;
    private readonly PluginFilter? _plugins;
    private readonly EngineFilter? _engine;

    public NodeFit(Workspace work)
    {
        var spec = work.Service.Spec;
        _constraints = ConstraintSet.Of(spec.Task);
        _platforms = PlatformSet.Of(spec.Task);
        _plugins = PluginFilter.For(spec.Task, spec.Endpoint, spec.Networks().Select(n => work.FindNetwork(n.Target)?.DriverName()));
        _engine = EngineFilter.For(spec.Task, new EngineCensus(() => work.Nodes));
    }

    /// <summary>The node is one of those that the service is for.</summary>
    public bool MatchesPlacement(Node node) => _constraints.Matches(node) && _platforms.Matches(node);

    /// <summary>The node has the engine and the plugins that a task needs to begin there.</summary>
    public bool IsEquipped(Node node) => CanRunImage(node) && _plugins?.Passes(node) != false;

    /// <summary>The node has an engine for the image, or needs none.</summary>
    public bool CanRunImage(Node node) => _engine?.Passes(node) != false;

    /// <summary>What it lacks, for the user.</summary>
    public string MissingFeature(Node node) => CanRunImage(node) ? _plugins!.Describe(node) : _engine!.Describe();
}

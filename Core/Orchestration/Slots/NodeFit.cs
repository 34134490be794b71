using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;

namespace SwarmOrleans.Orchestration.Slots;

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
    private readonly LevelFilter? _level;
    private readonly HostAccessFilter? _access;

    public NodeFit(Workspace work)
    {
        var spec = work.Service.Spec;
        _constraints = ConstraintSet.Of(ConvertedSpecs.Of(work.Service, work.Cluster));
        _platforms = PlatformSet.Of(spec.Task);
        _plugins = PluginFilter.For(spec.Task, spec.Endpoint, spec.Networks().Select(n => work.FindNetwork(n.Target)?.DriverName()));
        _engine = EngineFilter.For(spec.Task, new EngineCensus(() => work.Nodes));
        _level = LevelFilter.For(spec);
        _access = HostAccessFilter.For(spec.Task);
    }

    /// <summary>The node is one of those that the service is for.</summary>
    public bool MatchesPlacement(Node node) => _constraints.Matches(node) && _platforms.Matches(node);

    public bool MatchesConstraints(Node node) => _constraints.Matches(node);

    /// <summary>The node has the engine, plugins, protocol level and host access that a new task needs.</summary>
    public bool IsEquipped(Node node) => CanRunImage(node) && _plugins?.Passes(node) != false && Refusal(node) is null;

    /// <summary>The node's swarmd is of the earlier version, which lacks one of the service's settings.</summary>
    public bool AwaitsUpgrade(Node node) => _level?.AwaitsUpgrade(node) == true;

    /// <summary>The node has an engine for the image, or needs none.</summary>
    public bool CanRunImage(Node node) => _engine?.Passes(node) != false;

    /// <summary>What it lacks, for the user.</summary>
    public string MissingFeature(Node node) => CanRunImage(node) ? Refusal(node) ?? _plugins!.Describe(node) : _engine!.Describe();

    private string? Refusal(Node node) => _level?.Refusal(node) ?? _access?.Refusal(node);
}

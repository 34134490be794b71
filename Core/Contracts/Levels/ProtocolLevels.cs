namespace SwarmOrleans.Contracts;

/// <summary>What a node understands, as one number. Each level includes the lower ones.</summary>
public static class ProtocolLevels
{
    /// <summary>SwarmKit's protocol alone, as a stock Docker engine speaks it.</summary>
    public const uint Engine = 0;

    /// <summary>The level of <see cref="OldestVersion"/>, which states none.</summary>
    public const uint Oldest = 1;

    /// <summary>The level of this version.</summary>
    public const uint Current = 2;

    /// <summary>The oldest swarmd that can be in a swarm with this version.</summary>
    public const string OldestVersion = "0.6.0";

    /// <summary>Puts this version's level and capabilities into a node's description.</summary>
    public static void Advertise(NodeDescription description, bool allowsExec)
    {
        ArgumentNullException.ThrowIfNull(description);
        description.ProtocolLevel = Current;
        description.Capabilities.Clear();
        description.Capabilities.AddRange(FrozenCapabilities.Of(allowsExec));
    }

    /// <summary>
    /// The level at which the node can work. A swarmd that was too old at its last session counts as
    /// <see cref="Oldest"/>, because it gets no further session before it is upgraded.
    /// </summary>
    public static uint Level(this Node? node) =>
        node.RunsSwarmd() ? Math.Max(node!.Description.ProtocolLevel, Oldest) : Engine;

    /// <summary>False for a stock Docker engine, and for a node that is unknown or has never had a session.</summary>
    public static bool RunsSwarmd(this Node? node) => node?.Description is { IsEngine: false };

    /// <summary>Whether the node runs swarmd without <c>--disable-exec</c>.</summary>
    public static bool AllowsExec(this Node? node) =>
        node?.Description?.Capabilities.Contains(FrozenCapabilities.ExecEnabled) == true;

    /// <summary>Whether the description is from a swarmd before <see cref="OldestVersion"/>.</summary>
    public static bool IsTooOld(NodeDescription? description) =>
        description is { IsEngine: false, ProtocolLevel: 0 } && !FrozenCapabilities.AreAllIn(description.Capabilities);
}

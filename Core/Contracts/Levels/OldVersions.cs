namespace SwarmOrleans.Contracts;

/// <summary>The words with which managers and swarmctl refuse a swarmd that is too old.</summary>
public static class OldVersions
{
    /// <summary>What the daemon is, as in "node m2 runs ...".</summary>
    public const string Daemon = $"a swarmd older than {ProtocolLevels.OldestVersion}";

    /// <summary>The remedy for one node of a swarm whose managers are upgraded.</summary>
    public const string NodeRemedy = "stop swarmd there, install the current package, and start swarmd again";

    /// <summary>The remedy for managers that are too old. In this order, no manager sees a node DOWN.</summary>
    public const string SwarmRemedy =
        "run \"systemctl stop swarmd\" on all managers and then on all workers, install the new package on every node, "
        + "and run \"systemctl start swarmd\" on all workers and then on all managers. "
        + "Containers keep running meanwhile";

    /// <summary>Why a node is refused whose overlay networks are still those of 0.1.0, with the remedy.</summary>
    public const string Macvlan =
        "its overlay networks are still the macvlan networks of 0.1.0, which this version cannot run. "
        + $"With version {ProtocolLevels.OldestVersion} on it, drain the node, stop its standalone containers on "
        + "overlay networks, and activate it again: that converts it. Then upgrade it";
}

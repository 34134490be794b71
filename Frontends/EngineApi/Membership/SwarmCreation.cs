using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Membership;

/// <summary>The parameters of <c>docker swarm init</c>.</summary>
public sealed class SwarmCreation
{
    /// <summary>Where the manager listens, host:port; empty for the usual place.</summary>
    public string ListenAddress { get; set; } = "";

    /// <summary>Where others reach it: an address or an interface, with or without port; empty to find it out.</summary>
    public string AdvertiseAddress { get; set; } = "";

    /// <summary>Address or interface for overlay traffic; empty for the node's address.</summary>
    public string DataPathAddress { get; set; } = "";

    /// <summary>Creates a single-manager swarm from this manager's state.</summary>
    public bool ForceNewCluster { get; set; }

    /// <summary>Managers lock themselves when they stop.</summary>
    public bool Autolock { get; set; }

    /// <summary>The node's initial availability.</summary>
    public NodeSpec.Types.Availability Availability { get; set; }

    /// <summary>Ranges that networks get their subnets from; none for the usual ones.</summary>
    public IList<string> AddressPools { get; } = [];

    /// <summary>Length of a subnet's prefix; 0 for the usual one.</summary>
    public uint SubnetSize { get; set; }

    /// <summary>UDP port of overlay networks; 0 for the usual one.</summary>
    public uint DataPathPort { get; set; }

    /// <summary>Settings of the new swarm; what is not set is as usual.</summary>
    public ClusterSpec Spec { get; set; } = new() { Annotations = new Annotations() };
}

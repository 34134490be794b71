using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Membership;

/// <summary>The parameters of <c>docker swarm join</c>.</summary>
public sealed class SwarmEntry
{
    /// <summary>Where this node listens, host:port; empty for the usual place.</summary>
    public string ListenAddress { get; set; } = "";

    /// <summary>Where others reach it: an address or an interface, with or without port; empty to find it out.</summary>
    public string AdvertiseAddress { get; set; } = "";

    /// <summary>Address or interface for overlay traffic; empty for the node's address.</summary>
    public string DataPathAddress { get; set; } = "";

    /// <summary>Managers of the swarm, host:port.</summary>
    public IList<string> Managers { get; } = [];

    /// <summary>Lets the node in and decides its role.</summary>
    public string Token { get; set; } = "";

    /// <summary>The node's initial availability.</summary>
    public NodeSpec.Types.Availability Availability { get; set; }
}

namespace SwarmOrleans.Contracts;

/// <summary>Identifies the copies of swarm networks in a node's engine.</summary>
public static class CarriedNetworks
{
    /// <summary>The label by which they are known; its value is the network's id in the swarm.</summary>
    public const string Label = "com.docker.swarm.network.id";
}

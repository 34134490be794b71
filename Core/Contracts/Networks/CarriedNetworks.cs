namespace SwarmOrleans.Contracts;

/// <summary>Networks of the swarm as a node's engine has them.</summary>
public static class CarriedNetworks
{
    /// <summary>The label by which they are known; its value is the network's id in the swarm.</summary>
    public const string Label = "com.docker.swarm.network.id";
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>The node is of the kind that carries the task's networks already (NET-10).</summary>
internal sealed class CarrierFilter(string[] carried, NetworkCarriers carriers)
    : PlacementFilter(PlacementRule.Carrier, "networks are carried by another kind of node than 1 node", "networks are carried by another kind of node than {0} nodes")
{
    public override string Asks => "a node of the kind that carries its networks";

    public static CarrierFilter? For(string[] carried, NetworkCarriers carriers) => carried.Length == 0 ? null : new CarrierFilter(carried, carriers);

    public override bool Passes(NodeLoad node)
    {
        var isAgent = node.Node?.HasCarryingAgent() == true;
        return Array.TrueForAll(carried, key => (carriers.AreAgents(key) ?? isAgent) == isAgent);
    }

    public override string Describe(NodeLoad node) => node.Node?.HasCarryingAgent() == true
        ? "its agent carries networks, but the task's are carried by Docker engines that are members of the swarm themselves"
        : "its engine is a member of the swarm itself, but the task's networks are carried by agents";
}

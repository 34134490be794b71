using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>The node is of the kind that carries the task's networks already (NET-10).</summary>
internal sealed class CarrierFilter(string[] carried, NetworkCarriers carriers)
    : PlacementFilter(PlacementRule.Carrier, "incompatible overlay driver on 1 node", "incompatible overlay driver on {0} nodes")
{
    public override string Asks => "the overlay driver that its networks already use";

    public static CarrierFilter? For(string[] carried, NetworkCarriers carriers) => carried.Length == 0 ? null : new CarrierFilter(carried, carriers);

    public override bool Passes(NodeLoad node)
    {
        var isAgent = node.Node?.HasCarryingAgent() == true;
        return Array.TrueForAll(carried, key => (carriers.AreAgents(key) ?? isAgent) == isAgent);
    }

    public override string Describe(NodeLoad node) => node.Node?.HasCarryingAgent() == true
        ? "it uses swarmd's overlay driver, but the task's networks use the driver of Docker engines that joined directly"
        : "it is a Docker engine that joined directly, but the task's networks use swarmd's overlay driver";
}

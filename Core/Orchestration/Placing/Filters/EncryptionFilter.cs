using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>The node encrypts what the task's encrypted networks carry (NET-13). Docker engines that are members of the swarm themselves always do.</summary>
internal sealed class EncryptionFilter(bool isIngress)
    : PlacementFilter(PlacementRule.Encryption, "no encryption of networks on 1 node", "no encryption of networks on {0} nodes")
{
    public override string Asks => isIngress ? "a node that encrypts the network of published ports" : "a node that encrypts its networks";

    public static EncryptionFilter? For(SwarmTask task) => task.Networks.Where(n => n.Network?.IsEncrypted() == true).ToList() is { Count: > 0 } encrypted
        ? new EncryptionFilter(encrypted.Exists(n => n.Network.IsIngress()))
        : null;

    public override bool Passes(NodeLoad node) => node.Node?.HasCarryingAgent() != true || (!isIngress && node.Node.CanEncrypt());

    public override string Describe(NodeLoad node) => isIngress
        ? "its agent does not encrypt the network of published ports, which Docker engines do that are members of the swarm themselves"
        : "its agent cannot encrypt: that takes the package wireguard-tools, and WireGuard in the kernel or the package wireguard-go";
}

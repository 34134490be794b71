using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Placing;

/// <summary>The node supports the task's encrypted networks (NET-13). Docker engines that joined directly always do.</summary>
internal sealed class EncryptionFilter(bool isIngress)
    : PlacementFilter(PlacementRule.Encryption, "network encryption unavailable on 1 node", "network encryption unavailable on {0} nodes")
{
    public override string Requirement => isIngress ? "support for an encrypted ingress network" : "support for encrypted overlay networks";

    public static EncryptionFilter? For(SwarmTask task) => task.Networks.Where(n => n.Network?.IsEncrypted() == true).ToList() is { Count: > 0 } encrypted
        ? new EncryptionFilter(encrypted.Exists(n => n.Network.IsIngress()))
        : null;

    public override bool Passes(NodeLoad node) => node.Node?.UsesSwarmdOverlay() != true || (!isIngress && node.Node.CanEncrypt());

    public override string Describe(NodeLoad node) => isIngress
        ? "swarmd does not support an encrypted ingress network; only Docker engines that joined directly do. "
            + "Use a plain one, and \"swarmctl cluster update default --encrypt-traffic\""
        : "WireGuard is unavailable: install wireguard-tools, and the kernel module or wireguard-go";
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>The rules of <see cref="IngressLink"/> as text, which the kernel check loads. Pure.</summary>
internal static class IngressInterface
{
    private const string Mark = "0x4d000000";

    /// <summary>
    /// TCP goes to the address of the host name, for servers that bind to it. UDP goes to the address that a server on 0.0.0.0 replies from. The mark routes
    /// replies back through the interface.
    /// </summary>
    public static string Rules(string ingress, string tcpTarget, string udpTarget) => $$"""
        add table ip swarm_ingress
        delete table ip swarm_ingress
        table ip swarm_ingress {
          chain in {
            type nat hook prerouting priority -110;
            iifname "ingress0" meta l4proto udp dnat to {{udpTarget}}
            iifname "ingress0" meta l4proto tcp dnat to {{tcpTarget}}
          }
          chain out {
            type route hook output priority -150;
            ct direction reply ct original ip daddr {{ingress}} meta mark set {{Mark}}
          }
        }

        """;
}

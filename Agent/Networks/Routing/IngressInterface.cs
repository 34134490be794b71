using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The script that connects a running container to the routing mesh. The engine does not know this interface, so it never becomes the container's default
/// route or the address of its host name. Pure.
/// </summary>
internal static class IngressInterface
{
    private const string Gateway = "169.254.77.5", Mark = "0x4d000000";

    /// <summary>Idempotent: the alias marks a complete interface.</summary>
    /// <param name="processId">The container's process.</param>
    /// <param name="ingress">The task's ingress address.</param>
    /// <param name="own">The address of the container's host name; null for the source address of its default route.</param>
    /// <param name="mtu">The interface's MTU.</param>
    public static string Attach(long processId, uint ingress, uint? own, int mtu)
    {
        var address = Subnet.Format(ingress);
        return $$"""
            exec 3</proc/{{processId}}/ns/net
            [ ! /proc/self/fd/3 -ef /proc/self/ns/net ] || { echo "the container is in the host's network namespace" >&2; exit 1; }
            task="nsenter --net=/proc/self/fd/3"
            case "$($task ip link show ingress0 2>/dev/null)" in *"alias routing-mesh"*) exit 0 ;; esac
            {{EndpointScripts.Connect("$task ip", "ingress0", address, Gateway, mtu)}}$task sh -e <<'E'
            echo 2 >/proc/sys/net/ipv4/conf/ingress0/rp_filter
            ip rule del pref 77 2>/dev/null && ip rule del pref 78 2>/dev/null || :
            ip -batch - <<B
            addr add {{address}}/32 dev ingress0
            link set ingress0 up
            route add default via {{Gateway}} dev ingress0 onlink table 77
            rule add pref 77 from {{address}} lookup 77
            rule add pref 78 fwmark {{Mark}} lookup 77
            B
            [ -n "$(ip route show default)" ] || ip route add default via {{Gateway}} dev ingress0 onlink
            source=$(ip -o route get 198.51.100.1 | sed 's/.* src \([0-9.]*\).*/\1/')
            nft -f - <<B
            {{Rules(address, own is { } known ? Subnet.Format(known) : "$source", "$source")}}B
            ip link set ingress0 alias routing-mesh
            E

            """;
    }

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

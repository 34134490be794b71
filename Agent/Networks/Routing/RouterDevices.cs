namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Scripts for a router's fixed devices: the uplink to the host (<c>so-up</c>, <c>ext0</c>), the VXLAN device <c>vx0</c>, and the pair <c>ret0</c> and
/// <c>ret1</c>, whose ingress hook addresses replies to the node where the client came in. Pure.
/// </summary>
internal static class RouterDevices
{
    /// <summary>Runs once the rules are loaded.</summary>
    public static string Activate(RouterSelf self) => $"""
        ip -n $so route replace {Mesh.Hops} dev {self.MeshDevice} src {Mesh.Hop(self.Number)}
        ip -n $so route replace default via {Mesh.ReplyHop} dev ret0 onlink table 100
        nsenter --net=/run/netns/$so sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'

        """;

    /// <summary>Creates what is missing. The VXLAN device is created in the host's namespace, where its socket stays.</summary>
    public static string Ensure(RouterSelf self) => $$"""
        {{EndpointScripts.EnsureRouter}}if ! ip -n $so link show ext0 >/dev/null 2>&1; then
          ip link del so-up 2>/dev/null || :
          ip link add so-up type veth peer name ext0 netns $so
        fi
        ip addr replace {{self.HostAddress}}/30 dev so-up
        ip link set so-up up
        name='node {{self.Number}} {{(self.Link.IsBehindNat ? "nat" : self.Address)}} {{self.Port}} {{self.Mtu}}'
        case "$(ip -n $so link show vx0 2>/dev/null)" in
          *"alias $name"*) ;;
          *)
            ip -n $so link del vx0 2>/dev/null || :
            ip link del so-vx0 2>/dev/null || :
            ip link add so-vx0 address {{Mesh.Mac(self.Number)}} mtu {{self.Mtu}} type vxlan id {{RouterTables.MeshId}} {{Source(self)}}dstport {{self.Port}} nolearning
            ip link set so-vx0 netns $so
            ip -n $so link set so-vx0 name vx0 alias "$name"
            ;;
        esac
        ip -n $so link set vx0 up || { echo "cannot open UDP port {{self.Port}} for VXLAN" >&2; exit 1; }
        nsenter --net=/run/netns/$so sh -e <<'E'
        ip link show ret0 >/dev/null 2>&1 || ip link add ret0 type veth peer name ret1
        ip -batch - <<B
        link set lo up
        link set ext0 up
        link set ret0 address {{Mesh.Mac(self.Number)}} mtu {{self.MeshMtu}} arp off up
        link set ret1 mtu {{self.Mtu}} up
        addr replace {{self.RouterAddress}}/30 dev ext0
        addr replace {{Mesh.Hop(self.Number)}}/32 dev vx0
        route replace default via {{self.HostAddress}}
        route replace default via {{self.HostAddress}} dev ext0 table 101
        route replace unreachable {{Mesh.All}}
        B
        [ -n "$(ip rule show pref 100)" ] || ip rule add pref 100 fwmark {{RouterTables.MarkBit}}/{{RouterTables.MarkBit}} lookup 100
        [ -n "$(ip rule show pref 101)" ] || ip rule add pref 101 fwmark {{RouterTables.HostBit}}/{{RouterTables.HostBit}} lookup 101
        cd /proc/sys/net/ipv4
        for d in all default vx0 ext0; do echo 2 >conf/$d/rp_filter; echo 0 >conf/$d/send_redirects; done
        E
        cd /proc/sys/net/ipv4
        echo 1 >ip_forward
        echo 2 >conf/so-up/rp_filter
        echo 1 >conf/so-up/route_localnet
        echo 0 >conf/so-up/send_redirects

        """;

    private static string Source(RouterSelf self) => self.Link.IsBehindNat ? "" : $"local {self.Address} ";
}

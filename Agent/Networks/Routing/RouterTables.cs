namespace SwarmOrleans.Agent.Networks;

/// <summary>The fixed nftables rules. The router sees every overlay packet, also between two containers of one node.</summary>
internal static class RouterTables
{
    /// <summary>Name of each of our tables.</summary>
    public const string Name = "swarmorleans";

    /// <summary>Marks replies that return through the node that the request came from; the lower half is that node's number.</summary>
    public const uint MarkBit = 0x10000;

    /// <summary>Marks replies to clients that came in through this host. They return there even if an overlay subnet contains the client's address.</summary>
    public const uint HostBit = 0x20000;

    /// <summary>Marks the connections to reset, and the packets that make their local ends send something.</summary>
    public const int ResetMark = 0x40000;

    /// <summary>The TTL of a probe's reply while the node's backends are <c>withdrawn</c>.</summary>
    public const int WithdrawnTtl = 1;

    /// <summary>The VXLAN id between nodes. The ids of networks begin at 4096.</summary>
    public const int MeshId = 77;

    /// <summary>
    /// In the router. A container's packet passes only with the source address of its interface (<c>own</c>), and only into that interface's network
    /// (<c>reach</c>). Addresses of an <c>encrypted</c> network never cross <c>vx0</c>, except those of routing mesh clients, which may overlap. Only replies
    /// to such clients go to the host.
    /// </summary>
    public const string Inside = """
        table ip swarmorleans {
          set own { type ifname . ipv4_addr; }
          set reach { type ifname . ipv4_addr; flags interval; }
          set idle { type ipv4_addr; }
          set encrypted { type ipv4_addr; flags interval; }
          set self { type ipv4_addr . ipv4_addr; }
          set withdrawn { type ifname; }
          set closed { type ifname; }
          set used { type ipv4_addr; size 65535; flags dynamic, timeout; timeout 1m; }
          map marks { type ether_addr : mark; }
          map zones { typeof ether saddr : ct zone; }
          map backends { typeof numgen random mod 2 : ip daddr; }
          map virtual { type ipv4_addr : verdict; }
          map published { type inet_proto . inet_service : verdict; }
          map routed { type ipv4_addr . inet_service : ipv4_addr; }
          map tcp_targets { type inet_service : inet_service; }
          map udp_targets { type inet_service : inet_service; }
          map sctp_targets { type inet_service : inet_service; }
          chain zones {
            ct original zone set ether saddr map @zones
          }
          chain senders {
            type filter hook prerouting priority raw - 10;
            iifname @closed drop
            iifname "vx0" goto zones
            iifname "vx1" ip daddr != @encrypted goto zones
            iifname . ip saddr @own accept
            iifname "n*" drop
            iifname "wg-*" notrack
          }
          chain nodes {
            type filter hook prerouting priority mangle;
            ct state established ct direction original accept
            ct state established ct mark 0 accept
            iifname "vx0" ct state new ct mark set ether saddr map @marks
            iifname "vx1" ip daddr != @encrypted ct state new ct mark set ether saddr map @marks
            iifname != "vx0" ct direction reply ct mark != 0 meta mark set ct mark
            iifname "ext0" ct state new ct mark set 0x20000
            iifname "vx0" ct direction reply ct mark 0x20000 meta mark set ct mark
          }
          chain targets {
            type nat hook prerouting priority dstnat;
            iifname "ext0" fib daddr type local meta l4proto . th dport vmap @published
            iifname "ext0" dnat ip to ip daddr . tcp dport map @routed
            iifname "n*" ip daddr vmap @virtual
          }
          chain sources {
            type nat hook postrouting priority srcnat;
            ip saddr . ip daddr @self masquerade
          }
          chain own_packets {
            type filter hook output priority raw;
            oifname "wg-*" notrack
            meta mark 0x40000 notrack
            icmp type echo-reply oifname @withdrawn ip ttl set 1
          }
          chain leaving {
            type filter hook postrouting priority srcnat + 10;
            ip saddr @encrypted oifname { "vx0", "ret0" } ct mark != 0x20000 drop
            ip daddr @encrypted oifname { "vx0", "ret0" } ct mark & 0x10000 == 0 drop
          }
          chain to_host {
            iifname @withdrawn drop
            ct state new meta l4proto tcp reject with tcp reset
            ct state new reject
            drop
          }
          chain transit {
            type filter hook forward priority filter; policy drop;
            ct mark 0x40000 tcp flags & (syn | rst) == 0 reject with tcp reset
            ct state new oifname { "vx0", "vx1" } update @used { rt ip nexthop }
            tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu
            oifname "ext0" ct direction original goto to_host
            oifname "ext0" ct mark != 0x20000 goto to_host
            ip daddr @encrypted iifname "vx0" ct mark != 0x20000 drop
            ct state established,related accept
            iifname "ext0" ct status dnat accept
            iifname { "vx0", "vx1" } oifname "n*" accept
            ip daddr @idle reject
            iifname . ip daddr @reach oifname != "ext0" accept
          }
          chain own_services {
            type filter hook input priority filter; policy drop;
            ct state established,related accept
            iifname "n*" icmp type echo-request accept
            iifname { "vx0", "vx1" } icmp type echo-request accept
            iifname { "vx0", "vx1" } udp dport 4790 accept
            iifname "wg-*" udp dport 4789 accept
          }
        }
        table netdev swarmorleans {
          map nodes { type mark : ether_addr; }
          chain answers {
            type filter hook ingress device "ret1" priority 0;
          }
        }

        """;

    /// <summary>
    /// On the host. Published ports lead into the router. The VXLAN port accepts packets from nodes only: never forwarded ones, and never from a container,
    /// which can forge a node's address. A port with a host address (<c>bound</c>) is closed to packets that are routed to a loopback address or straight to the router.
    /// The listeners of the swarm and of sshd (<c>own_ports</c>, <c>own_bound</c>) keep their traffic. So does one on a
    /// loopback address (<c>loopback_bound</c>), unless a port is published on that very address.
    /// </summary>
    /// <param name="router">The router's address on the uplink.</param>
    public static string Outside(string router) => $$"""
        table ip swarmorleans {
          set ports { type inet_proto . inet_service; }
          set bound { type ipv4_addr . inet_proto . inet_service; }
          set bound_ports { type inet_proto . inet_service; }
          set own_ports { type inet_proto . inet_service; }
          set own_bound { type ipv4_addr . inet_proto . inet_service; }
          set loopback_bound { type ipv4_addr . inet_proto . inet_service; }
          set nodes { type ipv4_addr; }
          map origins { type ipv4_addr : ipv4_addr; }
          set port { type inet_service; }
          chain own_origins {
            type route hook output priority raw;
            udp dport @port @th,96,24 77 ip saddr set ip daddr map @origins
          }
          chain targets {
            type nat hook prerouting priority dstnat - 10;
            meta l4proto . th dport @own_ports accept
            ip daddr . meta l4proto . th dport @own_bound accept
            fib daddr type local meta l4proto . th dport @ports dnat to {{router}}
            ip daddr != 127.0.0.0/8 ip daddr . meta l4proto . th dport @bound fib daddr type local dnat to {{router}}
          }
          chain own_targets {
            type nat hook output priority -110;
            meta l4proto . th dport @own_ports accept
            ip daddr . meta l4proto . th dport @own_bound accept
            ip daddr . meta l4proto . th dport @bound fib daddr type local dnat to {{router}}
            ip daddr . meta l4proto . th dport @loopback_bound accept
            fib daddr type local meta l4proto . th dport @ports dnat to {{router}}
          }
          chain sources {
            type nat hook postrouting priority srcnat - 10;
            ip saddr 127.0.0.0/8 oifname "so-up" masquerade
          }
          chain from_containers {
            type filter hook prerouting priority filter - 10;
            udp dport @port @th,96,24 77 iifname { "docker_gwbridge", "docker0" } drop
          }
          chain passed_on {
            type filter hook forward priority filter - 10;
            udp dport @port @th,96,24 77 ip daddr @nodes drop
            oifname "so-up" ip daddr {{ProxyAccess.Aliases}} drop
            ip daddr {{router}} ct state new ct status & dnat == 0 meta l4proto . th dport @bound_ports drop
          }
          chain taken_in {
            type filter hook input priority filter - 10;
            udp dport @port @th,96,24 77 ip saddr != @nodes drop
          }
        }

        """;

    /// <summary>In the router. It sends a marked reply to the node that the request came from.</summary>
    public static string Replies(string device) => $"add rule netdev {Name} answers "
        + $"meta mark != 0 ether daddr set meta mark map @nodes meta mark set 0 fwd to \"{device}\"\n";
}

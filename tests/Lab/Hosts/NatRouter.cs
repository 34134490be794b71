namespace SwarmOrleans.Lab.Hosts;

/// <summary>The set-up of a router between its device wan and the bridge of its hosts.</summary>
internal static class NatRouter
{
    public static string Script(IReadOnlyList<Host> hosts, int pathMtu)
    {
        var first = hosts[0].Addresses;
        var subnet = $"{first.Gateway![..first.Gateway!.LastIndexOf('.')]}.0/24";
        var outside = hosts.Select(host => $"ip addr replace {host.Address}/24 dev wan");
        var isHome = hosts[0].Uplink is Uplink.Home or Uplink.OtherHome;
        var translation = isHome ? Home(first.Outside) : string.Join('\n', hosts.Select(OneToOne));
        return $"""
            {Switch.Forwarding}
            filter=/proc/sys/net/bridge/bridge-nf-call-iptables
            if [ -e $filter ]; then echo 0 > $filter; fi
            ip link set wan up
            ip addr add {first.Gateway}/24 dev switch
            {string.Join('\n', outside)}
            ip route replace {subnet} dev switch mtu lock {pathMtu}
            ip route replace {HostAddresses.PublicSubnet} dev wan mtu lock {pathMtu}
            ip route add default via {HostAddresses.PublicGateway} mtu lock {pathMtu}
            iptables -w -A INPUT -i wan -j DROP
            {translation}
            """;
    }

    // The least helpful kind: each flow gets a random port, so two such routers have no path between them, an idle
    // UDP mapping lasts 30 seconds, and the public address does not work from inside.
    private static string Home(string outside) => $"""
        iptables -w -t nat -A POSTROUTING -o wan -j SNAT --to-source {outside} --random
        iptables -w -A INPUT -d {outside} -j DROP
        echo 30 > /proc/sys/net/netfilter/nf_conntrack_udp_timeout_stream
        """;

    private static string OneToOne(Host host) => $"""
        iptables -w -t nat -A PREROUTING -d {host.Address} -j DNAT --to-destination {host.PrivateAddress}
        iptables -w -t nat -A POSTROUTING -s {host.PrivateAddress} -j SNAT --to-source {host.Address}
        """;
}

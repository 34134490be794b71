using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts for the veth pair between a container and the router, and for the container's DNS redirect. Pure.</summary>
internal static class EndpointScripts
{
    /// <summary>Where the daemon listens for DNS inside each container.</summary>
    public const string DnsAddress = "127.0.0.12";

    public const string RemoveDnsRules = "add table ip swarm_dns\ndelete table ip swarm_dns\n";

    /// <summary>Creates the router's namespace if it is missing. It forwards nothing until the agent has loaded its rules.</summary>
    public const string EnsureRouter = """
        if [ ! -e /run/netns/$so ]; then
          if ip netns add $so; then nsenter --net=/run/netns/$so sh -c 'echo 0 >/proc/sys/net/ipv4/ip_forward'; else [ -e /run/netns/$so ]; fi
        fi

        """;

    /// <summary>The router's end. It is named after the address, so the agent can write rules before the device exists.</summary>
    public static string RouterDevice(string address) => "n" + Convert.ToHexStringLower(IPAddress.Parse(address).GetAddressBytes());

    /// <summary>The container's end, while it is in the host's namespace.</summary>
    /// <exception cref="FormatException">The id is not one of the engine's.</exception>
    public static string HostDevice(string endpointId) => endpointId.Length >= 12
        ? "sv" + Convert.ToHexStringLower(Convert.FromHexString(endpointId.AsSpan(0, 12)))
        : throw new FormatException("EndpointID must have at least 12 hexadecimal digits");

    public static string Create(DriverEndpoint endpoint, string gateway) =>
        EnsureRouter + Connect("ip", HostDevice(endpoint.Id), endpoint.Address, gateway, endpoint.Mtu);

    /// <summary>Creates a veth pair to the router, which answers ARP for every other address. A stale device with the address is replaced.</summary>
    /// <param name="ip">Runs <c>ip</c> in the namespace of the other end.</param>
    /// <param name="peer">Name of the other end.</param>
    /// <param name="address">The container's address.</param>
    /// <param name="gateway">The router's address.</param>
    /// <param name="mtu">Of both ends.</param>
    public static string Connect(string ip, string peer, string address, string gateway, int mtu) => $"""
        export n={RouterDevice(address)}
        ip -n $so link del $n 2>/dev/null || :
        {ip} link add {peer} mtu {mtu} type veth peer name $n mtu {mtu} netns $so
        nsenter --net=/run/netns/$so sh -e <<'E'
        cd /proc/sys/net
        [ ! -e ipv6/conf/$n ] || echo 1 >ipv6/conf/$n/disable_ipv6
        echo 1 >ipv4/conf/$n/proxy_arp
        echo 0 >ipv4/neigh/$n/proxy_delay
        ip -batch - <<B
        addr add {gateway}/32 dev $n
        link set $n up
        route replace {address}/32 dev $n
        B
        E

        """;

    /// <summary>Never deletes by the router's name, which a later container with the same address may have by now. The pair also goes with its namespace.</summary>
    public static string Delete(string endpointId) => $"ip link del {HostDevice(endpointId)} 2>/dev/null || :\n";

    public static string SetMtu(string sandbox, string address, int mtu) => $"""
        d=$(nsenter --net={sandbox} ip -o addr show to {address}/32 | sed -n '1s/^[0-9]*: \([^ ]*\) .*/\1/p')
        nsenter --net={sandbox} ip link set dev "$d" mtu {mtu}
        ip -n $so link set {RouterDevice(address)} mtu {mtu}

        """;

    /// <summary>Redirects queries for the engine's resolver to the daemon. While the daemon restarts, <c>quiet</c> makes clients retry instead of fail.</summary>
    public static string DnsRules(int udpPort, int tcpPort) => $$"""
        {{RemoveDnsRules}}table ip swarm_dns {
          chain out {
            type nat hook output priority -110;
            ip daddr 127.0.0.11 ip saddr != {{DnsAddress}} udp dport 53 dnat to {{DnsAddress}}:{{udpPort}}
            ip daddr 127.0.0.11 ip saddr != {{DnsAddress}} tcp dport 53 dnat to {{DnsAddress}}:{{tcpPort}}
          }
          chain quiet {
            type filter hook output priority 0;
            icmp type destination-unreachable ct reply ip saddr {{DnsAddress}} drop
          }
        }

        """;

    public static string Load(string sandbox, string rules) => $"exec nsenter --net={sandbox} nft -f - <<'E'\n{rules}E\n";
}

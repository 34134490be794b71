using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts for the veth pair between a container and the router, and for the container's DNS redirect. Pure.</summary>
internal static class EndpointScripts
{
    /// <summary>Where the daemon listens for DNS inside each container.</summary>
    public const string DnsAddress = "127.0.0.12";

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

    public static string SetMtu(string sandbox, string address, int mtu) => $"""
        d=$(nsenter --net={sandbox} ip -o addr show to {address}/32 | sed -n '1s/^[0-9]*: \([^ ]*\) .*/\1/p')
        nsenter --net={sandbox} ip link set dev "$d" mtu {mtu}
        ip -n $so link set {RouterDevice(address)} mtu {mtu}

        """;

    /// <summary>Redirects queries for the engine's resolver to the daemon. While the daemon restarts, <c>quiet</c> makes clients retry instead of fail.</summary>
    /// <remarks>The kernel check loads this text. Containers get its table from <see cref="DnsRedirect"/>.</remarks>
    public static string DnsRules(int udpPort, int tcpPort) => $$"""
        table ip swarm_dns {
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
}

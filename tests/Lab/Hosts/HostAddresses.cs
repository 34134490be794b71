namespace SwarmOrleans.Lab.Hosts;

/// <summary>The addresses that an <see cref="Uplink"/> gives a host.</summary>
/// <param name="Outside">What the client sees of the host.</param>
/// <param name="IPv4">On eth0.</param>
/// <param name="Gateway">Of the IPv4 default route.</param>
/// <param name="IPv6">On eth0.</param>
/// <param name="Second">On eth1.</param>
/// <param name="Router">The name of the router that eth0 is plugged into.</param>
internal sealed record HostAddresses(
    string Outside,
    string? IPv4 = null,
    string? Gateway = null,
    string? IPv6 = null,
    string? Second = null,
    string? Router = null)
{
    public const string PublicSubnet = "203.0.113.0/24";
    public const string PublicGateway = "203.0.113.254";
    public const string IPv6Gateway = "2001:db8::254";
    public const string SecondSubnet = "10.0.0.0/24";

    public static HostAddresses For(Uplink uplink, int number, string flatSubnet)
    {
        var last = number + 10;
        var flat = $"{flatSubnet}.{number + 1}";
        var ipv4 = $"203.0.113.{last}";
        var ipv6 = $"2001:db8::{last}";
        return uplink switch
        {
            Uplink.Flat => new(flat, flat, $"{flatSubnet}.254"),
            Uplink.TwoInterfaces => new(ipv4, ipv4, PublicGateway, Second: $"10.0.0.{last}"),
            Uplink.Nat => new(ipv4, $"172.31.{last}.{last}", $"172.31.{last}.1", Router: $"nat{number}"),
            Uplink.SharedNat => new(ipv4, $"172.31.0.{last}", "172.31.0.1", Router: "cloud"),
            Uplink.Home => new("203.0.113.251", $"192.168.1.{last}", "192.168.1.1", Router: "home1"),
            Uplink.OtherHome => new("203.0.113.252", $"192.168.1.{last}", "192.168.1.1", Router: "home2"),
            Uplink.IPv6Only => new(ipv6, IPv6: ipv6),
            Uplink.DualStack => new(ipv4, ipv4, PublicGateway, ipv6),
            _ => throw new ArgumentOutOfRangeException(nameof(uplink)),
        };
    }

    /// <summary>The commands of <c>ip</c> that do what a DHCP client does.</summary>
    public IEnumerable<string> Commands()
    {
        if (IPv4 is not null)
        {
            yield return $"addr add {IPv4}/24 dev eth0";
        }

        // The client is the gateway, and has no default route.
        if (Gateway != IPv4)
        {
            yield return $"route add default via {Gateway}";
        }

        if (IPv6 is not null)
        {
            yield return $"addr add {IPv6}/64 dev eth0 nodad";
            yield return $"route add ::/0 via {IPv6Gateway}";
        }

        if (Second is not null)
        {
            yield return $"addr add {Second}/24 dev eth1";
        }
    }
}

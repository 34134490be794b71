using System.Net;

namespace SwarmOrleans.Security;

/// <summary>Tells the addresses of the Internet from those of private networks.</summary>
public static class AddressScope
{
    // Private, shared (carrier-grade NAT, and VPNs such as Tailscale), loopback and link-local addresses.
    private static readonly IPNetwork[] NotPublic = Array.ConvertAll(
        [
            "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16",
            "fc00::/7", "fe80::/10", "::1/128",
        ],
        (string range) => IPNetwork.Parse(range));

    /// <summary>Whether packets to the address may cross the Internet.</summary>
    public static bool IsPublic(IPAddress address) => !Array.Exists(NotPublic, range => range.Contains(address));

    /// <summary>False also for a text that is no address.</summary>
    public static bool IsPublic(string? text) => IPAddress.TryParse(text, out var address) && IsPublic(address);
}

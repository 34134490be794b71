using System.Net;
using System.Net.NetworkInformation;

namespace SwarmOrleans.Contracts;

/// <summary>The network interfaces of this host, including bridges and tunnels.</summary>
public static class NetworkCards
{
    /// <summary>MTU of the interface that has the address; 0 when none has it.</summary>
    public static int MtuOf(IPAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var own = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return NetworkInterface.GetAllNetworkInterfaces().Select(i => i.GetIPProperties())
            .FirstOrDefault(p => p.UnicastAddresses.Any(a => a.Address.Equals(own)))?.GetIPv4Properties()?.Mtu ?? 0;
    }
}

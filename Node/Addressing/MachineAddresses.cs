using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using SwarmOrleans.Agent.Networks;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>The addresses that a node may advertise.</summary>
internal static class MachineAddresses
{
    /// <summary>Those that a wildcard listener serves, the best first: with a default route, then IPv4.</summary>
    public static IReadOnlyList<HostAddress> Read(IPAddress wildcard)
    {
        var routed4 = Routes("route").Where(r => r[1] == "00000000" && r[7] == "00000000").Select(r => r[0]).ToList();
        var routed6 = Routes("ipv6_route").Where(r => r[1] == "00").Select(r => r[^1]).ToList();
        var all = HostInterfaces.Read().ToList();

        // The default route leads to other machines, even if its interface is named like a container's.
        all.AddRange([.. routed4.Except(all.Select(a => a.Device)).SelectMany(AddressesOf)]);
        var served = all.Where(a => IsIPv4(a.Address) || !IsIPv4(wildcard));
        return [.. served.OrderByDescending(IsRouted).ThenByDescending(a => IsIPv4(a.Address))];

        bool IsRouted(HostAddress a) => (IsIPv4(a.Address) ? routed4 : routed6).Contains(a.Device);
    }

    private static bool IsIPv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    private static IEnumerable<string[]> Routes(string table)
    {
        var file = $"/proc/net/{table}";
        var lines = File.Exists(file) ? File.ReadLines(file) : [];
        return lines.Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
    }

    private static IEnumerable<HostAddress> AddressesOf(string name) => NetworkInterface.GetAllNetworkInterfaces()
        .Where(i => i.Name == name)
        .SelectMany(i => i.GetIPProperties().UnicastAddresses)
        .Where(a => a.Address.GetAddressBytes() is [not 127, _, _, _] and not [169, 254, ..])
        .Select(a => new HostAddress(a.Address, a.PrefixLength, name, 0));
}

using System.Net;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Lists the addresses at which other machines may reach this Linux host.</summary>
public static partial class HostInterfaces
{
    /// <summary>IPv4 first. It leaves out loopback, link-local and temporary ones, and container bridges.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static IReadOnlyList<HostAddress> Read()
    {
        using var socket = NetlinkSocket.OpenRoute(NetworkNamespace.Host);
        var found = new List<(int Device, IPAddress Address, int PrefixLength)>();
        socket.Dump(AddressMessages.DumpAddresses(), reply =>
        {
            if (AddressMessages.ParseStable(reply) is { } address)
            {
                found.Add(address);
            }
        });

        var addresses = new List<HostAddress>();
        foreach (var (device, address, length) in found)
        {
            if (socket.Get(LinkMessages.Get(device)) is { } link && !IsForContainers(link))
            {
                addresses.Add(new HostAddress(address, length, LinkMessages.NameOf(link), LinkMessages.MtuOf(link)));
            }
        }

        return addresses;
    }

    // A bridge of any name leads to other machines only through a port that is no container's.
    private static bool IsForContainers(byte[] link)
    {
        var name = LinkMessages.NameOf(link);
        if (ContainerDevice().IsMatch(name))
        {
            return true;
        }

        var ports = new DirectoryInfo($"/sys/class/net/{name}/brif");
        return LinkMessages.IsBridge(link)
            && ports.Exists
            && ports.EnumerateFileSystemInfos().All(port => ContainerDevice().IsMatch(port.Name));
    }

    [GeneratedRegex("^(docker|br-[0-9a-f]{12}$|so-|veth|cni|podman|flannel|lx[cd]br|virbr)")]
    private static partial Regex ContainerDevice();
}

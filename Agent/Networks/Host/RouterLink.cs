using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A veth pair between a container and the router, which answers ARP for every other address.</summary>
/// <param name="Peer">Name of the container's end.</param>
/// <param name="Address">The container's address.</param>
/// <param name="Gateway">The router's address.</param>
/// <param name="Mtu">Of both ends.</param>
internal sealed record RouterLink(string Peer, IPAddress Address, IPAddress Gateway, int Mtu)
{
    /// <summary>Creates the pair and configures the router's end. A stale pair with the address is replaced.</summary>
    /// <param name="router">The router's namespace.</param>
    /// <param name="peerSpace">Where the container's end is created.</param>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public void Create(NetworkNamespace router, NetworkNamespace peerSpace)
    {
        var device = EndpointScripts.RouterDevice(Address.ToString());
        using var inRouter = NetlinkSocket.OpenRoute(router);
        using var atPeer = NetlinkSocket.OpenRoute(peerSpace);
        inRouter.Send(LinkMessages.Delete(device));
        atPeer.Send(LinkMessages.AddVeth(Peer, device, router.Descriptor, Mtu));

        router.SetSysctl($"ipv6/conf/{device}/disable_ipv6", 1, isOptional: true);
        router.SetSysctl($"ipv4/conf/{device}/proxy_arp", 1);
        router.SetSysctl($"ipv4/neigh/{device}/proxy_delay", 0);

        var index = LinkMessages.IndexOf(inRouter.Get(LinkMessages.Get(device))!);
        inRouter.Send(RouteMessages.AddAddress(index, Gateway));
        inRouter.Send(LinkMessages.SetUp(device));
        inRouter.Send(RouteMessages.ReplaceHostRoute(index, Address));
    }
}

using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Which endpoints of a peer a node may use, and in which order (NET-19). Pure.</summary>
internal sealed record PathRules(NetworkNode Self, NetworkNode Peer, bool IsTunnel)
{
    public NodePath Current => Peer.PathOf(IsTunnel);

    /// <summary>Unencrypted traffic stays on the private network that it has used, or that the joins have.</summary>
    public bool StaysPrivate
    {
        get
        {
            if (IsTunnel || Peer.IsAddressExplicit)
            {
                return false;
            }

            if (Self.IsAddressExplicit && AddressScope.IsPublic(Self.Address))
            {
                return false;
            }

            var isPrivateNow = Current.Target() is { } target && !AddressScope.IsPublic(target.Address);
            var wasAsked = Self.IsAddressExplicit || HaveJoinedPrivately;
            return isPrivateNow || (wasAsked && HasPrivateInterface(Self) && HasPrivateInterface(Peer));
        }
    }

    private bool HaveJoinedPrivately => JoinAddresses.Count > 0 && !JoinAddresses.Exists(AddressScope.IsPublic);

    private List<IPAddress> JoinAddresses =>
        [.. new[] { Self, Peer }.Select(node => NodePaths.Parse(node.JoinAddress)).OfType<IPAddress>()];

    /// <summary>The endpoints to probe, the best first.</summary>
    /// <param name="heard">Where the peer's own probes have come from.</param>
    public List<IPEndPoint> Candidates(IEnumerable<IPEndPoint> heard)
    {
        var published = Peer.ObservedAddresses.Prepend(Peer.Address).Select(NodePaths.Parse).OfType<IPAddress>()
            .Concat(Peer.Interfaces())
            .Select(address => new IPEndPoint(address, Peer.PortOf(IsTunnel)));
        var usable = published.Prepend(Current.Target()).Concat(heard).OfType<IPEndPoint>()
            .Where(endpoint => !IPAddress.IsLoopback(endpoint.Address) && (IsTunnel || endpoint.Address.IsIPv4()));
        return [.. usable.Distinct().OrderBy(endpoint => RankOf(endpoint.Address))];
    }

    public bool Allows(IPAddress address)
    {
        if (Peer.IsAddressExplicit)
        {
            return address.ToString() == Peer.Address;
        }

        return !AddressScope.IsPublic(address) || !StaysPrivate;
    }

    private static bool HasPrivateInterface(NetworkNode node) =>
        node.Interfaces().Any(address => address.IsIPv4() && !AddressScope.IsPublic(address));

    private int RankOf(IPAddress address)
    {
        if (!Allows(address))
        {
            return 4;
        }

        var wanted = Self.IsAddressExplicit ? [IPAddress.Parse(Self.Address)] : JoinAddresses;
        if (wanted.Exists(other => ShareSubnet(address, other)))
        {
            return 0;
        }

        var isPublic = AddressScope.IsPublic(address);
        if (wanted.Count > 0 && wanted.TrueForAll(other => AddressScope.IsPublic(other) != isPublic))
        {
            return 3;
        }

        return address.ToString() == Peer.Address ? 1 : 2;
    }

    private bool ShareSubnet(IPAddress first, IPAddress second) => first.Equals(second) || Peer.LocalAddresses.Any(
        text => IPNetwork.TryParse(text, out var subnet) && subnet.Contains(first) && subnet.Contains(second));
}

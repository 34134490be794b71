using System.Net;

namespace SwarmOrleans.Security;

/// <summary>Orders the addresses at which a node may reach a manager. Pure.</summary>
internal static class PathRanking
{
    private enum Rank
    {
        Configured,
        InterfaceOnJoinNetwork,
        Advertised,
        OnJoinNetwork,
        AdvertisedOutsidePrivateJoin,
        Private,
        Other,
    }

    /// <summary>The best first.</summary>
    /// <param name="manager">The manager.</param>
    /// <param name="join">Where this node joined; without it, the advertised address stands for that network.</param>
    /// <param name="guesses">Addresses that may be this manager's.</param>
    public static List<string> Of(KnownManager manager, JoinRecord? join, IEnumerable<string> guesses)
    {
        var network = IPAddress.TryParse(join?.Ip, out var joined) && !IPAddress.IsLoopback(joined)
            ? joined
            : IpOf(manager.Address);

        // Among equals, an IP address comes before the join's host name: Raft has no time to wait for DNS.
        List<string> all = [manager.Address, .. manager.Local, .. manager.ReachedAt];
        if (join?.ManagerId == manager.NodeId)
        {
            all.Add(join.Address);
        }

        all.AddRange([.. manager.Worked, manager.Path]);
        var ranked = all
            .OrderBy(address => RankOf(address, IpOf(address), manager, network))
            .ThenByDescending(address => CommonBytes(IpOf(address), network));
        return [.. ranked.Concat(guesses).Distinct()];

        IPAddress? IpOf(string address)
        {
            var text = address == join?.Address ? join.Ip : address;
            return IPEndPoint.TryParse(text, out var endpoint) ? endpoint.Address : null;
        }
    }

    // A manager's own addresses come before those that only lead to it: a join may have used a tunnel or a balancer.
    private static Rank RankOf(string address, IPAddress? ip, KnownManager manager, IPAddress? network)
    {
        var isAdvertised = address == manager.Address;
        if (isAdvertised && manager.IsConfigured)
        {
            return Rank.Configured;
        }

        if (ip is null || network is null || IPAddress.IsLoopback(ip) != IPAddress.IsLoopback(network))
        {
            return Rank.Other;
        }

        var isPublic = AddressScope.IsPublic(ip);
        var isJoinPublic = AddressScope.IsPublic(network);
        if (ip.AddressFamily == network.AddressFamily && isPublic == isJoinPublic)
        {
            return isAdvertised || manager.Local.Contains(address) ? Rank.InterfaceOnJoinNetwork : Rank.OnJoinNetwork;
        }

        if (isAdvertised)
        {
            return isPublic && !isJoinPublic ? Rank.AdvertisedOutsidePrivateJoin : Rank.Advertised;
        }

        return isPublic ? Rank.Other : Rank.Private;
    }

    private static int CommonBytes(IPAddress? a, IPAddress? b) =>
        a is null || b is null ? 0 : a.GetAddressBytes().AsSpan().CommonPrefixLength(b.GetAddressBytes());
}

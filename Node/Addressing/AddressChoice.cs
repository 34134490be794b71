using System.Net;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>Chooses the advertised address of a manager that has had one. Pure.</summary>
/// <param name="Last">Its address so far; loopback only if it has never had another.</param>
/// <param name="Interface">The interface that had it; empty if that is unknown.</param>
/// <param name="IsAlone">It is the only manager.</param>
internal sealed record AddressChoice(IPAddress Last, string Interface, bool IsAlone)
{
    /// <summary>How long an address may take to arrive before one of another interface replaces it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The address for a manager that has had none.</summary>
    /// <param name="available">The machine's addresses, the best first.</param>
    /// <param name="source">An address on the network of the join, such as a temporary IPv6 one.</param>
    public static IPAddress First(IReadOnlyList<HostAddress> available, IPAddress? source = null)
    {
        var best = available.OrderByDescending(a => a.Address.Equals(source)).ThenByDescending(HasSubnetOfSource);
        return best.FirstOrDefault()?.Address ?? IPAddress.Loopback;

        bool HasSubnetOfSource(HostAddress a) => source is not null && a.IsOnLink(source);
    }

    /// <param name="available">The machine's addresses, the best first.</param>
    /// <param name="hasWaited">They have been the same for <see cref="Patience"/>.</param>
    public IPAddress Among(IReadOnlyList<HostAddress> available, bool hasWaited)
    {
        if (IPAddress.IsLoopback(Last))
        {
            return IsAlone ? First(available) : Last;
        }

        if (available.Any(a => a.Address.Equals(Last)))
        {
            return Last;
        }

        var alike = available.Where(a => IsLikeLast(a.Address)).ToList();
        if (alike.Find(a => a.Device == Interface || Interface.Length == 0) is { } successor)
        {
            return successor.Address;
        }

        if (!hasWaited)
        {
            return Last;
        }

        if (IsAlone || alike.Count > 0)
        {
            return First([.. alike, .. available]);
        }

        // A member of a group on a private network does not move to a public one by itself.
        var allowed = available.Where(a => AddressScope.IsPublic(Last) || !AddressScope.IsPublic(a.Address));
        return allowed.FirstOrDefault()?.Address ?? Last;
    }

    private bool IsLikeLast(IPAddress address) =>
        address.AddressFamily == Last.AddressFamily && AddressScope.IsPublic(address) == AddressScope.IsPublic(Last);
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>Tells the network daemon which services have tasks, but no healthy one (NET-14). Pure.</summary>
internal static class UnreadyServices
{
    /// <summary>The record for a service's virtual IP. No host name has a space.</summary>
    public static string RecordOf(string vip) => $"unready {vip}";

    /// <summary>Leaves their virtual IPs out of the answer for a shared alias, unless no other remains.</summary>
    public static string[]? RemoveFrom(string[]? addresses, List<DaemonNetwork> networks)
    {
        if (addresses is not { Length: > 1 })
        {
            return addresses;
        }

        var ready = Array.FindAll(addresses, address => !Contains(networks, address));
        return ready.Length > 0 ? ready : addresses;
    }

    private static bool Contains(List<DaemonNetwork> networks, string vip) =>
        networks.Exists(network => network.AddressesOf(RecordOf(vip)) is not null);
}

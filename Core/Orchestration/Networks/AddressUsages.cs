using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Networks;

/// <summary>How many addresses of a network are in use.</summary>
public static class AddressUsages
{
    /// <summary>Counts usage per subnet. Returns null for an unallocated or node-local network.</summary>
    /// <param name="network">The network.</param>
    /// <param name="holders">Services, nodes and tasks, among them all that have an address in it.</param>
    public static AddressUsage? Of(Network network, IEnumerable<IStoreObject> holders) =>
        Count(network, holders.SelectMany(HeldAddresses.Of));

    /// <summary>The same from the addresses that are held, among them all of this network.</summary>
    public static AddressUsage? Count(Network network, IEnumerable<HeldAddress> inUse)
    {
        if (NetworkAddresses.Of(network) is not { } addresses)
        {
            return null;
        }

        foreach (var held in inUse.Where(a => a.NetworkId == network.Id))
        {
            addresses.Restore(held.Address, AddressEnd.Low);
        }

        var usage = new AddressUsage();
        usage.Subnets.AddRange(addresses.Pools.Select(p => new SubnetUsage
        {
            Subnet = p.Subnet.ToString(),
            Capacity = (ulong)p.Capacity,
            InUse = (ulong)p.InUse,
        }));
        return usage;
    }
}

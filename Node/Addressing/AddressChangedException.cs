using System.Net;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>The node's manager and agent must start again, with another advertised address.</summary>
internal sealed class AddressChangedException(IPAddress address) : Exception($"the node's address is now {address}")
{
    public IPAddress Address => address;
}

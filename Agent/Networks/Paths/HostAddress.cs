using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>An address of one of the host's interfaces.</summary>
public sealed record HostAddress(IPAddress Address, int PrefixLength, string Device, int Mtu)
{
    /// <summary>Whether the other address is in this one's subnet.</summary>
    public bool IsOnLink(IPAddress other) => new IPNetwork(Address, PrefixLength).Contains(other);

    /// <summary>Such as 10.0.0.11/24.</summary>
    public override string ToString() => $"{Address}/{PrefixLength}";
}

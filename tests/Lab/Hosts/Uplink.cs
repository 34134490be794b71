namespace SwarmOrleans.Lab.Hosts;

/// <summary>How a host is connected. Public addresses are in 203.0.113.0/24 and 2001:db8::/64.</summary>
public enum Uplink
{
    /// <summary>One address in <see cref="LabOptions.Subnet"/>.</summary>
    Flat,

    /// <summary>
    /// A public eth0 with the default route, and eth1 in 10.0.0.0/24. Each drops the other network's addresses.
    /// </summary>
    TwoInterfaces,

    /// <summary>One-to-one NAT. No other host reaches the private address.</summary>
    Nat,

    /// <summary>One-to-one NAT, in a private network that all such hosts share.</summary>
    SharedNat,

    /// <summary>Behind a home router that all such hosts share. Nothing outside can connect to them.</summary>
    Home,

    /// <summary>Behind a second home router, with the same private subnet as the first.</summary>
    OtherHome,

    /// <summary>A public IPv6 address, and no IPv4.</summary>
    IPv6Only,

    /// <summary>A public address of each family.</summary>
    DualStack,
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Networks;

/// <summary>An IPv4 address of a machine's interface, and its subnet.</summary>
public readonly record struct HostSubnet(uint Address, Subnet Subnet)
{
    /// <summary>Those that a node publishes. Docker engines and earlier versions publish none.</summary>
    public static IEnumerable<HostSubnet> Of(Node node) => Parse(node?.Description?.NetworkOffer?.LocalAddresses ?? []);

    /// <summary>Parses texts such as 10.0.0.11/24, and skips all others.</summary>
    public static IEnumerable<HostSubnet> Parse(IEnumerable<string> addresses)
    {
        foreach (var text in addresses)
        {
            if (Subnet.TryParse(text) is { } subnet && Subnet.TryParseAddress(text) is { } address)
            {
                yield return new HostSubnet(address, subnet);
            }
        }
    }
}

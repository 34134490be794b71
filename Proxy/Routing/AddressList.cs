using System.Net;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>A list of addresses and CIDR ranges.</summary>
internal sealed class AddressList(IEnumerable<string> ranges)
{
    private readonly IPNetwork[] _ranges = [.. ranges.Select(RouteSyntax.ParseRange).OfType<IPNetwork>()];

    public bool Contains(IPAddress address)
    {
        foreach (var range in _ranges)
        {
            if (range.Contains(address))
            {
                return true;
            }
        }

        return false;
    }
}

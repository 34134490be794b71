using System.Net;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.Proxy;

/// <summary>The client of a request, behind any trusted proxies.</summary>
/// <param name="Address">The nearest address that is not a trusted proxy's.</param>
/// <param name="ForwardedFor">That address and the proxies after it. What the client claims before it is dropped.</param>
/// <param name="IsHttps">The client used TLS.</param>
internal readonly record struct ClientInfo(IPAddress Address, string ForwardedFor, bool IsHttps)
{
    public const string ForHeader = "X-Forwarded-For", ProtoHeader = "X-Forwarded-Proto";

    /// <summary>Null if a trusted proxy names something other than an address.</summary>
    public static ClientInfo? Of(HttpRequest request, IPAddress peer, AddressList trusted)
    {
        var address = Unmapped(peer);
        var chain = address.ToString();
        if (!trusted.Contains(address))
        {
            return new ClientInfo(address, chain, request.IsHttps);
        }

        var hops = ValuesOf(request, ForHeader);
        for (var i = hops.Length - 1; i >= 0 && trusted.Contains(address); i--)
        {
            if (!IPEndPoint.TryParse(hops[i], out var hop))
            {
                return null;
            }

            address = Unmapped(hop.Address);
            chain = $"{address}, {chain}";
        }

        return new ClientInfo(address, chain, ValuesOf(request, ProtoHeader) is [var scheme, ..] ? scheme.Equals("https", StringComparison.OrdinalIgnoreCase) : request.IsHttps);
    }

    private static string[] ValuesOf(HttpRequest request, string header) =>
        request.Headers[header].ToString().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}

using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Opens TCP connections to managers, over IPv4 or IPv6.</summary>
internal static class TcpDialer
{
    public static EndPoint Parse(string address)
    {
        if (IPEndPoint.TryParse(address, out var endpoint) && endpoint.Port > 0)
        {
            return endpoint;
        }

        var uri = new Uri($"https://{address}");
        return new DnsEndPoint(uri.IdnHost, uri.Port);
    }

    public static async Task<NetworkStream> ConnectAsync(EndPoint server, CancellationToken cancellationToken) =>
        new(await ParallelConnect.ConnectAsync(server, cancellationToken), ownsSocket: true);

    /// <summary>A dual-stack socket reports IPv4 addresses as IPv6 ones.</summary>
    public static IPEndPoint Unmapped(EndPoint? ofSocket)
    {
        var ip = (IPEndPoint)ofSocket!;
        return ip.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(ip.Address.MapToIPv4(), ip.Port) : ip;
    }
}

using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Utilities.Sockets;

/// <summary>
/// Opens every TCP connection to a host that may have a name. .NET's own code tries one address after another, so
/// an IPv6 route that drops packets would use up the caller's time limit before IPv4 is tried.
/// </summary>
public static class TcpConnector
{
    /// <summary>The <see cref="SocketsHttpHandler.ConnectCallback"/> of every handler that calls such hosts.</summary>
    public static async ValueTask<Stream> ConnectCallback(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new NetworkStream(await ConnectAsync(context.DnsEndPoint, cancellationToken), ownsSocket: true);
    }

    /// <summary>A connected socket without Nagle's delay. It reports IPv4 addresses as mapped IPv6 ones.</summary>
    /// <exception cref="SocketException">The name does not resolve, or no address accepts the connection.</exception>
    public static async Task<Socket> ConnectAsync(EndPoint server, CancellationToken cancellationToken)
    {
        if (server is not DnsEndPoint named)
        {
            return await ConnectToAsync((IPEndPoint)server, cancellationToken);
        }

        if (IPAddress.TryParse(named.Host, out var literal))
        {
            return await ConnectToAsync(new IPEndPoint(literal, named.Port), cancellationToken);
        }

        // A lookup that has begun ignores its token on Linux.
        var addresses = await Dns.GetHostAddressesAsync(named.Host, cancellationToken).WaitAsync(cancellationToken);
        return await HappyEyeballs.ConnectAsync(
            addresses,
            (address, stop) => ConnectToAsync(new IPEndPoint(address, named.Port), stop),
            TimeProvider.System,
            cancellationToken);
    }

    private static async Task<Socket> ConnectToAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        if (server.AddressFamily == AddressFamily.InterNetworkV6 && !Socket.OSSupportsIPv6)
        {
            throw new SocketException((int)SocketError.AddressFamilyNotSupported);
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The proxy's two ports, opened before it gives up root.</summary>
internal sealed record Listeners(Socket Http, Socket Https)
{
    public const int Backlog = 4096;

    /// <exception cref="IOException">A port cannot be opened.</exception>
    public static Listeners Open(ProxySettings settings)
    {
        var address = settings.ListenAddress.Length > 0 ? IPAddress.Parse(settings.ListenAddress) : Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        var http = Listen(address, settings.HttpPort);
        try
        {
            return new Listeners(http, Listen(address, settings.HttpsPort));
        }
        catch
        {
            http.Dispose();
            throw;
        }
    }

    private static Socket Listen(IPAddress address, uint port)
    {
        Socket? socket = null;
        try
        {
            socket = address.Equals(IPAddress.IPv6Any) ? new Socket(SocketType.Stream, ProtocolType.Tcp) : new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, (int)port));
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException e)
        {
            socket?.Dispose();
            throw new IOException($"cannot listen on port {port}: {e.Message}", e);
        }
    }
}

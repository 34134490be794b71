using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The proxy's two ports, opened before it gives up root, or taken over from its predecessor.</summary>
internal sealed class Listeners(SharedSocket http, SharedSocket https) : IDisposable
{
    public const int Backlog = 4096;

    private int _connections;

    public Socket Http => http.Socket;

    public Socket Https => https.Socket;

    /// <summary>The connections that are open.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <exception cref="IOException">A port cannot be opened.</exception>
    public static Listeners Open(ProxySettings settings)
    {
        var http = Listen(AddressOf(settings), settings.HttpPort);
        try
        {
            return new Listeners(http, Listen(AddressOf(settings), settings.HttpsPort));
        }
        catch
        {
            http.Dispose();
            throw;
        }
    }

    /// <summary>Whether these are the ports that the settings ask for.</summary>
    public bool Match(ProxySettings settings) =>
        new IPEndPoint(AddressOf(settings), (int)settings.HttpPort).Equals(Http.LocalEndPoint)
        && new IPEndPoint(AddressOf(settings), (int)settings.HttpsPort).Equals(Https.LocalEndPoint);

    /// <summary>Connection middleware.</summary>
    public async Task CountAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        Interlocked.Increment(ref _connections);
        try
        {
            await next(connection);
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
        }
    }

    /// <summary>This process accepts no more connections. Those that wait stay for a successor.</summary>
    public void Dispose()
    {
        http.Dispose();
        https.Dispose();
    }

    private static IPAddress AddressOf(ProxySettings settings)
    {
        if (settings.ListenAddress.Length > 0)
        {
            return IPAddress.Parse(settings.ListenAddress);
        }

        return Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
    }

    private static SharedSocket Listen(IPAddress address, uint port)
    {
        try
        {
            using var socket = address.Equals(IPAddress.IPv6Any)
                ? new Socket(SocketType.Stream, ProtocolType.Tcp)
                : new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, (int)port));
            socket.Listen(Backlog);
            return new SharedSocket(Descriptors.Duplicate(socket.SafeHandle));
        }
        catch (SocketException e)
        {
            throw new IOException($"cannot listen on port {port}: {e.Message}", e);
        }
    }
}

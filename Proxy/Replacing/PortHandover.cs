using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Gives the listening sockets to a successor, so that the ports are never closed.</summary>
internal sealed class PortHandover(Listeners listeners)
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private bool _isClosed;

    /// <summary>A successor has the sockets.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>The predecessor's sockets; null if there is none, or it listens elsewhere.</summary>
    public static async Task<Listeners?> TakeAsync(string path, ProxySettings settings, TimeProvider time)
    {
        using var channel = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var timeout = new CancellationTokenSource(ReplyTimeout, time);
        try
        {
            await channel.ConnectAsync(new UnixDomainSocketEndPoint(path), timeout.Token);
            await channel.ReceiveAsync(new byte[1], SocketFlags.Peek, timeout.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return null;
        }

        if (Descriptors.TryReceive(channel) is not var (http, https))
        {
            return null;
        }

        var listeners = new Listeners(new SharedSocket(http), new SharedSocket(https));
        if (listeners.Match(settings))
        {
            return listeners;
        }

        listeners.Dispose();
        return null;
    }

    /// <summary>Serves every process that connects to the unix socket.</summary>
    public async Task OfferAsync(Socket socket)
    {
        while (true)
        {
            using var successor = await socket.AcceptAsync();
            lock (_lock)
            {
                IsTaken |= !_isClosed
                    && Descriptors.TrySend(successor, listeners.Http.SafeHandle, listeners.Https.SafeHandle);
            }
        }
    }

    /// <summary>Closes this process's copies of the sockets.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        listeners.Dispose();
    }
}

using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>What <see cref="PeerMonitor"/> needs of the router. No call waits or throws.</summary>
internal interface IProbeSocket
{
    /// <summary>False if this host had no room for the probe.</summary>
    bool TrySend(string hop);

    /// <summary>The replies since the last call.</summary>
    List<(string Hop, bool IsWithdrawn)> TakeReplies();

    /// <summary>The next hops of the connections of the last minute.</summary>
    List<string> ReadUsedHops();
}

/// <summary>Sends ICMP echo requests from the router. The other router's kernel answers them.</summary>
internal sealed class ProbeSocket(NetworkNamespace router) : IProbeSocket, IDisposable
{
    private const ushort Identifier = 1;

    // Probes to a dead neighbour stay in the send buffer until ARP gives up.
    private const int SendBufferBytes = 1 << 20;
    private const int MaxReplies = 16 * LinkStates.ProbesPerRound;

    private static readonly byte[] Request = IcmpEcho.Request(Identifier, []);

    private readonly Socket _socket = Open(router);
    private readonly NetlinkSocket _netlink = NetlinkSocket.OpenNetfilter(router);
    private readonly byte[] _buffer = new byte[128];

    public bool TrySend(string hop)
    {
        try
        {
            _socket.SendTo(Request, new IPEndPoint(IPAddress.Parse(hop), 0));
            return true;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode is not (SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable);
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    public List<(string Hop, bool IsWithdrawn)> TakeReplies()
    {
        var replies = new List<(string, bool)>();
        for (var left = MaxReplies; left > 0; left--)
        {
            var length = Receive();
            if (length <= 0)
            {
                break;
            }

            if (IcmpEcho.ParseReply(_buffer.AsSpan(0, length), Identifier) is { } reply)
            {
                replies.Add((reply.Source, reply.Ttl == RouterTables.WithdrawnTtl));
            }
        }

        return replies;
    }

    public List<string> ReadUsedHops()
    {
        var hops = new List<string>();
        try
        {
            _netlink.Dump(
                NftMessages.GetElements(RouterTables.Name, "used"),
                reply => hops.AddRange(NftMessages.AddressesOf(reply).Select(Subnet.Format)));
        }
        catch (Exception e) when (e is NetworkException or ObjectDisposedException)
        {
            // The router is being repaired.
        }

        return hops;
    }

    public void Dispose()
    {
        _socket.Dispose();
        _netlink.Dispose();
    }

    private static Socket Open(NetworkNamespace router)
    {
        var socket = IcmpEcho.OpenSocket(router);
        socket.Blocking = false;
        socket.SendBufferSize = SendBufferBytes;
        return socket;
    }

    private int Receive()
    {
        try
        {
            return _socket.Receive(_buffer, SocketFlags.None, out _);
        }
        catch (ObjectDisposedException)
        {
            return 0;
        }
    }
}

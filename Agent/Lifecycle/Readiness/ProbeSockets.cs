using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Networks;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>Reaches a task's listeners from inside its network namespace.</summary>
internal static class ProbeSockets
{
    /// <summary>The address to connect to; null if the task does not listen on that port.</summary>
    public static IPEndPoint? FindListener(PortScan scan, uint port)
    {
        var listener = scan.Listeners.Select(IPEndPoint.Parse).FirstOrDefault(address => address.Port == port);
        if (IPAddress.Any.Equals(listener?.Address) || IPAddress.IPv6Any.Equals(listener?.Address))
        {
            listener.Address = IPAddress.Loopback;
        }

        return listener;
    }

    /// <summary>The ports on which the task listens for other tasks, which leaves out those on loopback.</summary>
    public static IEnumerable<uint> ReachablePortsOf(PortScan scan) => scan.Listeners.Select(IPEndPoint.Parse)
        .Where(listener => !IPAddress.IsLoopback(listener.Address))
        .Select(listener => (uint)listener.Port)
        .Distinct();

    public static Socket Create(int processId, AddressFamily family)
    {
        const int Inet = 2;
        const int Inet6 = 10;
        using var inside = NetworkNamespace.Open($"/proc/{processId}/ns/net");
        if (inside.IsHost)
        {
            return new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        }

        var domain = family == AddressFamily.InterNetwork ? Inet : Inet6;
        return new Socket(inside.CreateSocket(domain, SocketType.Stream, protocol: 0));
    }
}

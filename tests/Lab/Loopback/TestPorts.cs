using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Lab.Loopback;

/// <summary>Hands out each port once, from below the ephemeral range, so that no other test or outgoing connection takes the port of a stopped node.</summary>
public static class TestPorts
{
    private const int First = 20_000;
    private const int Count = 10_000;

    // Concurrent test processes start at different offsets.
    private static int _last = Environment.ProcessId % 20 * 500;

    public static IPEndPoint Next(IPAddress address)
    {
        for (var attempt = 0; ; attempt++)
        {
            var candidate = new IPEndPoint(address, First + (Interlocked.Increment(ref _last) % Count));
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(candidate);
                return candidate;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse && attempt < Count)
            {
                // Another program has it.
            }
        }
    }
}

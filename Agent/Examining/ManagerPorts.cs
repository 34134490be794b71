using System.Net;
using System.Net.Sockets;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Examining;

/// <summary>Tries the ports of managers. A node that reaches only one of them is lost with that one.</summary>
internal static class ManagerPorts
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The ways to them, and the largest packet of the network card that leads there; 0 when none does.</summary>
    public static async Task<(IReadOnlyList<Way> Ways, uint Mtu)> TryAsync(IEnumerable<Peer> managers, TimeProvider time, CancellationToken cancellationToken)
    {
        var tried = await Task.WhenAll(managers.Select(m => TryAsync(m, time, cancellationToken)));
        var own = tried.Select(t => t.Own).FirstOrDefault(a => a is not null);
        return ([.. tried.Select(t => t.Way)], own is null ? 0 : (uint)NetworkCards.MtuOf(own));
    }

    private static async Task<(Way Way, IPAddress? Own)> TryAsync(Peer manager, TimeProvider time, CancellationToken cancellationToken)
    {
        var way = new Way { NodeId = manager.NodeId, Addr = manager.Addr };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        try
        {
            var colon = manager.Addr.LastIndexOf(':');
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            var begin = time.GetTimestamp();
            await socket.ConnectAsync(new DnsEndPoint(manager.Addr[..colon].Trim('[', ']'), HostPort(manager.Addr[(colon + 1)..])), timeout.Token);
            way.RoundTrip = Duration.FromTimeSpan(time.GetElapsedTime(begin));
            return (way, ((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException e)
        {
            way.Problem = e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            way.Problem = $"no answer within {ConnectTimeout.TotalSeconds:0} s";
        }

        return (way, null);
    }

    private static int HostPort(string port) => int.Parse(port, System.Globalization.CultureInfo.InvariantCulture);
}

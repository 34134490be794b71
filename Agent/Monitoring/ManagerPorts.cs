using System.Net;
using System.Net.Sockets;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Monitoring;

/// <summary>Checks TCP connectivity to every manager. A node that reaches only one cannot fail over.</summary>
internal static class ManagerPorts
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the result for each manager and the MTU of the outgoing interface, which is 0 if no manager is reachable.</summary>
    public static async Task<(IReadOnlyList<Way> Paths, uint Mtu)> TryAsync(IEnumerable<Peer> managers, TimeProvider time, CancellationToken cancellationToken)
    {
        var tried = await Task.WhenAll(managers.Select(m => TryAsync(m, time, cancellationToken)));
        var own = tried.Select(t => t.Own).FirstOrDefault(a => a is not null);
        return ([.. tried.Select(t => t.Path)], own is null ? 0 : (uint)NetworkCards.MtuOf(own));
    }

    private static async Task<(Way Path, IPAddress? Own)> TryAsync(Peer manager, TimeProvider time, CancellationToken cancellationToken)
    {
        var path = new Way { NodeId = manager.NodeId, Addr = manager.Addr };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        try
        {
            var colon = manager.Addr.LastIndexOf(':');
            var server = new DnsEndPoint(manager.Addr[..colon].Trim('[', ']'), HostPort(manager.Addr[(colon + 1)..]));
            var begin = time.GetTimestamp();
            using var socket = await ParallelConnect.ConnectAsync(server, timeout.Token);
            path.RoundTrip = Duration.FromTimeSpan(time.GetElapsedTime(begin));
            return (path, ((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException e)
        {
            path.Problem = e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            path.Problem = $"no response within {ConnectTimeout.TotalSeconds:0} s";
        }

        return (path, null);
    }

    private static int HostPort(string port) => int.Parse(port, System.Globalization.CultureInfo.InvariantCulture);
}

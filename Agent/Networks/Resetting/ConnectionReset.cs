using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Resets the connections that lost tasks have through this router (NET-17). A reset needs a sequence number that only
/// the surviving end knows. So the router marks the connection, and sends that end an ACK outside its window. TCP
/// answers that with an ACK of its own, which the router's rule for the mark answers with a reset.
/// </summary>
internal static partial class ConnectionReset
{
    private const int Attempts = 3;
    private const int HeaderSize = 20;
    private const int SocketLevel = 1;
    private const int MarkOption = 36;
    private const byte AckFlag = 0x10;

    // Linux answers such an ACK at most twice a second.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>A failure is logged.</summary>
    public static async Task RunAsync(HashSet<uint> tasks, OverlayOptions options, CancellationToken cancellationToken)
    {
        try
        {
            using var router = NetworkNamespace.Open(HostNames.RouterPath);
            var count = await RunAsync(router, NetworkNamespace.Host, tasks, options.TimeProvider, cancellationToken);
            if (count > 0)
            {
                LogReset(options.Logger, count);
            }
        }
        catch (Exception e) when (e is NetworkException or SocketException)
        {
            LogFailure(options.Logger, e.Message);
        }
    }

    /// <returns>The number of connections.</returns>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static async Task<int> RunAsync(
        NetworkNamespace router,
        NetworkNamespace host,
        HashSet<uint> tasks,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        List<FlowTuple> survivors = [];
        await BlockingCall.RunAsync(() => survivors = Mark(router, host, tasks));
        for (var attempt = 0; attempt < Attempts && survivors.Count > 0; attempt++)
        {
            await time.DelayAsync(attempt == 0 ? TimeSpan.Zero : RetryInterval, cancellationToken);

            // At most one of these can fall into the window.
            var sequence = (uint)attempt * (uint.MaxValue / Attempts);
            await BlockingCall.RunAsync(() => SendAcks(router, survivors, sequence));
        }

        return survivors.Count;
    }

    private static List<FlowTuple> Mark(NetworkNamespace router, NetworkNamespace host, HashSet<uint> tasks)
    {
        var flows = Conntrack.MarkTcp(
            router, flow => LostFlows.TowardsSurvivor(flow, tasks) is not null, RouterTables.ResetMark);

        // The host would not translate a packet outside the window, and its firewall would drop it.
        var throughHost = flows.Where(f => f.Mark == RouterTables.HostBit).Select(f => f.Original.Reversed).ToHashSet();
        if (throughHost.Count > 0)
        {
            Conntrack.IgnoreTcpWindow(host, flow => throughHost.Contains(flow.Reply));
        }

        return flows.ConvertAll(flow => LostFlows.TowardsSurvivor(flow, tasks)!.Value);
    }

    private static void SendAcks(NetworkNamespace router, List<FlowTuple> survivors, uint sequence)
    {
        using var socket = router.Bind(SocketType.Raw, new IPEndPoint(IPAddress.Any, 0), ProtocolType.Raw);
        socket.SetRawSocketOption(SocketLevel, MarkOption, BitConverter.GetBytes(RouterTables.ResetMark));
        foreach (var tuple in survivors)
        {
            try
            {
                var destination = IPAddress.Parse(Subnet.Format(tuple.Destination));
                socket.SendTo(Ack(tuple, sequence), new IPEndPoint(destination, 0));
            }
            catch (SocketException)
            {
                // That end has gone too.
            }
        }
    }

    // The kernel fills in the length and checksum of the IP header.
    private static byte[] Ack(FlowTuple tuple, uint sequence)
    {
        var packet = new byte[2 * HeaderSize];
        var ip = packet.AsSpan(0, HeaderSize);
        ip[0] = 0x45;
        ip[8] = 64;
        ip[9] = (byte)ProtocolType.Tcp;
        BinaryPrimitives.WriteUInt32BigEndian(ip[12..], tuple.Source);
        BinaryPrimitives.WriteUInt32BigEndian(ip[16..], tuple.Destination);

        var tcp = packet.AsSpan(HeaderSize);
        BinaryPrimitives.WriteUInt16BigEndian(tcp, tuple.SourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[2..], tuple.DestinationPort);
        BinaryPrimitives.WriteUInt32BigEndian(tcp[4..], sequence);
        tcp[12] = (HeaderSize / 4) << 4;
        tcp[13] = AckFlag;
        BinaryPrimitives.WriteUInt16BigEndian(tcp[14..], ushort.MaxValue);
        var checksum = InternetChecksum.Of([.. ip[12..], 0, (byte)ProtocolType.Tcp, 0, HeaderSize, .. tcp]);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[16..], checksum);
        return packet;
    }

    [LoggerMessage(6313, LogLevel.Information, "reset {Count} connections of lost tasks that will not continue")]
    private static partial void LogReset(ILogger logger, int count);

    [LoggerMessage(6314, LogLevel.Warning, "cannot reset the connections of lost tasks: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}

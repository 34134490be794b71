using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace SwarmOrleans.Proxy.Balancers;

/// <summary>Gives a load balancer's connection the address of its client.</summary>
internal sealed class ProxyHeaderReader(ProxyState state, TimeProvider time)
{
    /// <summary>Connection middleware. It must come before TLS.</summary>
    public Task UseAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var peer = ClientInfo.Unmapped(((IPEndPoint)connection.RemoteEndPoint!).Address);
        return state.Balancers.Contains(peer) ? ReadThenServeAsync(connection, next) : next(connection);
    }

    // Null if the connection ends first.
    private static async Task<ProxyHeader?> ReadAsync(PipeReader input, CancellationToken cancellationToken)
    {
        while (true)
        {
            var result = await input.ReadAsync(cancellationToken);
            var received = result.Buffer;
            var first = received.Slice(0, Math.Min(received.Length, ProxyHeader.MaxBytes));
            if (ProxyHeader.Parse(first.ToArray()) is { } header)
            {
                input.AdvanceTo(received.GetPosition(header.Length));
                return header;
            }

            input.AdvanceTo(received.Start, received.End);
            if (result.IsCompleted)
            {
                return null;
            }
        }
    }

    private async Task ReadThenServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        ProxyHeader? header;
        try
        {
            using var timeout = new CancellationTokenSource(ProxyLimits.HeaderTimeout, time);
            header = await ReadAsync(connection.Transport.Input, timeout.Token);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or OperationCanceledException)
        {
            return;
        }

        if (header is not null)
        {
            connection.RemoteEndPoint = header.Value.Source ?? connection.RemoteEndPoint;
            await next(connection);
        }
    }
}

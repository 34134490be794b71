using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace SwarmOrleans.Proxy;

/// <summary>Copies bytes both ways after a task has switched protocols.</summary>
internal sealed class Tunnel(Exchange exchange, BackendConnection connection)
{
    private static readonly Failure TooMany =
        new(FailureStage.Final, StatusCodes.Status503ServiceUnavailable, "too many upgraded connections");

    // They carry further HTTP requests, which would bypass the routes and their allow-lists.
    private static readonly string[] Refused = ["h2", "h2c", "HTTP", "TLS"];

    private CancellationTokenRegistration _clientLeft;

    /// <summary>The protocol that the client asks for; null if there is none that the task may switch to.</summary>
    public static string? ProtocolOf(Exchange exchange)
    {
        var features = exchange.Context.Features;
        if (exchange.IsHttp2)
        {
            var connect = features.Get<IHttpExtendedConnectFeature>();
            var isWebSocket = connect is { IsExtendedConnect: true }
                && "websocket".Equals(connect.Protocol, StringComparison.OrdinalIgnoreCase);
            return isWebSocket ? "websocket" : null;
        }

        if (exchange.HasBody || features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true })
        {
            return null;
        }

        var protocols = exchange.Context.Request.Headers.Upgrade.ToString();
        var names = protocols.Split(',').Select(protocol => protocol.Split('/')[0].Trim());
        var isRefused = names.Intersect(Refused, StringComparer.OrdinalIgnoreCase).Any();
        return protocols.Length == 0 || isRefused ? null : protocols;
    }

    /// <summary>Ends when the task closes the connection, or the client leaves.</summary>
    /// <exception cref="ForwardingException">The connection to the task fails.</exception>
    public async Task RunAsync(ResponseHead head)
    {
        var client = await AcceptAsync(head);
        using var stop = new CancellationTokenSource();
        var upstream = CopyToTaskAsync(client, stop.Token);
        try
        {
            await CopyToClientAsync(client);
        }
        catch (ForwardingException e) when (e.Failure == Failure.ClientLeft)
        {
            // That is how a tunnel ends.
        }
        finally
        {
            connection.Dispose();
            await stop.CancelAsync();
            await upstream;
            await _clientLeft.DisposeAsync();
        }
    }

    private async Task<Stream> AcceptAsync(ResponseHead head)
    {
        var context = exchange.Context;
        ResponseRelay.CopyHeaders(head, context.Response);
        exchange.AcceptResponse(head.Status);
        if (exchange.IsHttp2)
        {
            context.Response.Headers.Remove("Sec-WebSocket-Accept");
            return await context.Features.GetRequiredFeature<IHttpExtendedConnectFeature>().AcceptAsync();
        }

        try
        {
            context.Response.Headers.Upgrade = head.Upgrade;
            return await context.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        }
        catch (InvalidOperationException)
        {
            throw new ForwardingException(TooMany);
        }
    }

    private async Task CopyToClientAsync(Stream client)
    {
        do
        {
            var received = connection.Received;
            if (!received.IsEmpty)
            {
                await client.WriteAsync(received);
                connection.Consume(received.Length);
            }
        }
        while (await connection.ReceiveAsync());
    }

    private async Task CopyToTaskAsync(Stream client, CancellationToken cancellationToken)
    {
        try
        {
            while (await CopyPieceAsync(client, cancellationToken))
            {
            }

            connection.EndSending();
            _clientLeft = exchange.Context.RequestAborted.Register(() => connection.Abort(Failure.ClientLeft));
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            connection.Abort(Failure.ClientLeft);
        }
    }

    private async Task<bool> CopyPieceAsync(Stream client, CancellationToken cancellationToken)
    {
        // An idle connection waits without a buffer.
        _ = await client.ReadAsync(Memory<byte>.Empty, cancellationToken);
        using var buffer = MemoryPool<byte>.Shared.Rent(ProxyLimits.BufferBytes);
        var count = await client.ReadAsync(buffer.Memory, cancellationToken);
        return count > 0 && await connection.TrySendAsync(buffer.Memory[..count]);
    }
}

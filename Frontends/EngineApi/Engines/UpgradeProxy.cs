using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Proxies the hijacked connections of attach, exec and build in both directions, with half-close.</summary>
internal sealed class UpgradeProxy(LocalEngine engine)
{
    public ConnectionDelegate Watch(ConnectionDelegate next) => async connection =>
    {
        var client = connection.Transport;
        var (input, output) = (new RequestInput(client.Input), new NonClosingWriter(client.Output));
        connection.Transport = new Duplex(input, output);
        await next(connection);
        connection.Transport = client;
        if (input.IsUpgrade)
        {
            await ForwardAsync(client);
        }
    };

    private async Task ForwardAsync(IDuplexPipe client)
    {
        var read = await client.Input.ReadAsync();
        var head = RequestInput.HeadOf(read.Buffer)!;
        client.Input.AdvanceTo(read.Buffer.GetPosition(head.Length));
        Socket server;
        try
        {
            head = await ForEngineAsync(head);
            server = await engine.ConnectAsync(CancellationToken.None);
        }
        catch (ApiException e)
        {
            await client.Output.WriteAsync(Refusal(e));
            await client.Output.CompleteAsync();
            return;
        }

        using var stream = new NetworkStream(server, ownsSocket: true);
        using var over = new CancellationTokenSource();
        await stream.WriteAsync(Encoding.Latin1.GetBytes(head));
        var sending = SendAsync();
        try
        {
            await stream.CopyToAsync(client.Output, CancellationToken.None);
        }
        catch (IOException)
        {
            // One of them has gone.
        }

        await over.CancelAsync();
        await sending;
        await client.Output.CompleteAsync();

        async Task SendAsync()
        {
            try
            {
                await client.Input.CopyToAsync(stream, over.Token);
                server.Shutdown(SocketShutdown.Send);
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException or ConnectionAbortedException)
            {
                // The engine has ended it, or one of them has gone.
            }
        }
    }

    // The version in the path is one that the engine has.
    private async Task<string> ForEngineAsync(string head)
    {
        var path = head.IndexOf('/', StringComparison.Ordinal);
        var end = head.IndexOf('/', path + 1);
        var hasVersion = ApiVersion.TryParse(head.AsSpan(path + 2, Math.Max(0, end - path - 2)), out var wanted) && head[path + 1] == 'v';
        return $"{head[..path]}/v{await engine.VersionAsync(hasVersion ? wanted : ApiVersion.Legacy, CancellationToken.None)}{head[(hasVersion ? end : path)..]}";
    }

    private static byte[] Refusal(ApiException refusal)
    {
        var body = $"{{\"message\":{JsonSerializer.Serialize(refusal.Message, PlainJson.Default.String)}}}\n";
        return Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 {refusal.Status} Refused\r\nContent-Type: application/json\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\nConnection: close\r\n\r\n{body}"));
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>Stays open when the HTTP server has finished.</summary>
    private sealed class NonClosingWriter(PipeWriter connection) : PipeWriter
    {
        public override bool CanGetUnflushedBytes => connection.CanGetUnflushedBytes;

        public override long UnflushedBytes => connection.UnflushedBytes;

        public override void Advance(int bytes) => connection.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => connection.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => connection.GetSpan(sizeHint);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => connection.FlushAsync(cancellationToken);

        public override void CancelPendingFlush() => connection.CancelPendingFlush();

        public override void Complete(Exception? exception = null)
        {
            // The listener owns the connection and closes it.
        }
    }
}

using System.Net.WebSockets;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Web.TaskLogs;

namespace SwarmOrleans.Web.Live;

/// <summary>The WebSocket of an open page.</summary>
internal sealed partial class LiveSocket
{
    // A browser that takes nothing for so long is gone.
    private static readonly TimeSpan SocketTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(5);

    // Messages are parsed only as JSON, so HTML characters need no escaping.
    private static readonly MessageJson Json = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    private readonly WebSocket _socket;

    private LiveSocket(WebSocket socket) => _socket = socket;

    /// <summary>Takes a connection, and lets <paramref name="sendAsync"/> write to it until it returns or the browser leaves.</summary>
    public static async Task ServeAsync(HttpContext context, Func<LiveSocket, CancellationToken, Task> sendAsync)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var closing = WaitForCloseAsync(socket, closed);
        try
        {
            await sendAsync(new LiveSocket(socket), closed.Token);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, closed.Token);

            // A connection that is cut takes the last message with it.
            closed.CancelAfter(Farewell);
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException || closed.IsCancellationRequested)
        {
            // The browser has gone, or the manager ends.
            await closed.CancelAsync();
        }

        await closing;
    }

    public Task WriteAsync(LiveEndpoint.Message message, CancellationToken cancellationToken) =>
        SendAsync(JsonSerializer.SerializeToUtf8Bytes(message, Json.Message), cancellationToken);

    public Task WriteAsync(IEnumerable<LogLine> lines, CancellationToken cancellationToken) =>
        SendAsync(JsonSerializer.SerializeToUtf8Bytes(lines, Json.IEnumerableLogLine), cancellationToken);

    private async Task SendAsync(byte[] message, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(SocketTimeout);
        await _socket.SendAsync(message, WebSocketMessageType.Text, endOfMessage: true, limit.Token);
    }

    // Pages say nothing: whatever comes is the end.
    private static async Task WaitForCloseAsync(WebSocket socket, CancellationTokenSource closed)
    {
        try
        {
            await socket.ReceiveAsync(new byte[1].AsMemory(), closed.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException)
        {
            // It has ended without a word.
        }

        await closed.CancelAsync();
    }

    [JsonSerializable(typeof(LiveEndpoint.Message))]
    [JsonSerializable(typeof(IEnumerable<LogLine>))]
    private sealed partial class MessageJson : JsonSerializerContext;
}

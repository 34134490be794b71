using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Keeps the messages to /ops. Requests to /hang are never answered.</summary>
internal sealed class WebhookReceiver : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<JsonNode> _messages = new();
    private int _hanging;

    public WebhookReceiver()
    {
        _listener.Prefixes.Add(Url);
        _listener.Start();
        _ = ServeAsync();
    }

    public string Url { get; } = $"http://{TestSwarm.FreeAddress()}/";

    public int Hanging => Volatile.Read(ref _hanging);

    public string Log => string.Join('\n', _messages.Select(message => message.ToJsonString()));

    /// <summary>The distinct event IDs of the messages that name a problem whose ID starts so.</summary>
    public List<string> EventIds(string kind, string problemId)
    {
        return [.. _messages.Where(Matches).Select(message => (string)message["event_id"]!).Distinct()];

        bool Matches(JsonNode message) => (string?)message["event"] == kind && message["problems"]!.AsArray()
            .Any(problem => ((string)problem!["id"]!).StartsWith(problemId, StringComparison.Ordinal));
    }

    public void Dispose() => _listener.Abort();

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync();
                if (context.Request.Url!.AbsolutePath == "/hang")
                {
                    Interlocked.Increment(ref _hanging);
                    continue;
                }

                _messages.Enqueue((await JsonNode.ParseAsync(context.Request.InputStream))!);
                context.Response.Close();
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }
}

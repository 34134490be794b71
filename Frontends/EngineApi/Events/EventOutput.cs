using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>Writes events to one client, one a chunk: some clients read chunk by chunk.</summary>
internal sealed class EventOutput(HttpContext context) : IDisposable
{
    private const string Sequence = "application/json-seq";
    private const string Lines = "application/jsonl";
    private const string Delimited = "application/x-ndjson";

    private static readonly byte[] RecordSeparator = [0x1e];

    private readonly string _contentType = ContentTypeOf(context);

    // The swarm and the engine write side by side.
    private readonly SemaphoreSlim _writing = new(1, 1);

    /// <summary>Sends what comes before the first event.</summary>
    public async Task BeginAsync()
    {
        context.BeginStream();
        context.Response.ContentType = _contentType;
        await context.Response.StartAsync(context.RequestAborted);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    /// <param name="line">The event, with the end of its line.</param>
    public async Task WriteAsync(ReadOnlyMemory<byte> line)
    {
        await _writing.WaitAsync(context.RequestAborted);
        try
        {
            if (_contentType == Sequence)
            {
                context.Response.BodyWriter.Write(RecordSeparator);
            }

            await context.Response.BodyWriter.WriteAsync(line, context.RequestAborted);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <param name="line">In the form of <see cref="ApiVersion.Legacy"/>.</param>
    public Task WriteEngineEventAsync(string line)
    {
        if (context.NamedVersion() > ApiVersion.Legacy && JsonNode.Parse(line) is JsonObject fields)
        {
            fields.Remove("status");
            fields.Remove("id");
            fields.Remove("from");
            line = fields.ToJsonString();
        }

        return WriteAsync(Encoding.UTF8.GetBytes(line + "\n"));
    }

    public void Dispose() => _writing.Dispose();

    private static string ContentTypeOf(HttpContext context)
    {
        var accepted = context.Request.GetTypedHeaders().Accept
            .Where(type => type.Quality != 0 && context.Version() > ApiVersion.Legacy)
            .OrderByDescending(type => type.Quality ?? 1)
            .Select(type => type.MediaType.Value);
        return accepted.FirstOrDefault(type => type is Sequence or Lines or Delimited) ?? "application/json";
    }
}

using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>Writes events to one client, one a chunk: some clients read chunk by chunk.</summary>
internal sealed class EventOutput(HttpContext context) : IDisposable
{
    // The swarm and the engine write side by side.
    private readonly SemaphoreSlim _writing = new(1, 1);

    /// <summary>Sends what comes before the first event.</summary>
    public async Task BeginAsync()
    {
        context.BeginStream();
        context.Response.ContentType = "application/json";
        await context.Response.StartAsync(context.RequestAborted);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    /// <param name="line">The event, with the end of its line.</param>
    public async Task WriteAsync(ReadOnlyMemory<byte> line)
    {
        await _writing.WaitAsync(context.RequestAborted);
        try
        {
            await context.Response.BodyWriter.WriteAsync(line, context.RequestAborted);
        }
        finally
        {
            _writing.Release();
        }
    }

    public void Dispose() => _writing.Dispose();
}

using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Writes responses as Docker does: JSON with a trailing newline and no charset parameter.</summary>
internal static class Responses
{
    private const string Json = "application/json";
    private const int SendEvery = 64 << 10;

    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    private static ReadOnlySpan<byte> LineEnd => "\n"u8;

    /// <summary>Responses with one value.</summary>
    public static async Task WriteAsync(this HttpContext context, Action<Utf8JsonWriter> write, int status = StatusCodes.Status200OK)
    {
        Begin(context, status);
        using var buffer = new ResponseBuffer();
        using (var json = new Utf8JsonWriter(buffer, Plain))
        {
            write(json);
        }

        await EndAsync(context, buffer);
    }

    /// <summary>Responses with one object.</summary>
    public static Task WriteAsync<T>(this HttpContext context, JsonMapping<T> mapping, T value)
        where T : class => context.WriteAsync(json => mapping.Write(json, value, context.Version()));

    /// <summary>Responses with a list, sent as it is written: a long one is never whole in memory.</summary>
    public static async Task WriteListAsync<T>(this HttpContext context, IEnumerable<T> items, Action<Utf8JsonWriter, T> write)
    {
        Begin(context, StatusCodes.Status200OK);
        using var buffer = new ResponseBuffer();
        using var json = new Utf8JsonWriter(buffer, Plain);
        json.WriteStartArray();
        foreach (var item in items)
        {
            write(json, item);
            if (buffer.Length + json.BytesPending > SendEvery)
            {
                json.Flush();
                await context.Response.BodyWriter.WriteAsync(buffer.Written, context.RequestAborted);
                buffer.Clear();
            }
        }

        json.WriteEndArray();
        json.Flush();
        await EndAsync(context, buffer);
    }

    /// <summary>Responses with a list of objects.</summary>
    public static Task WriteListAsync<T>(this HttpContext context, JsonMapping<T> mapping, IEnumerable<T> items)
        where T : class
    {
        var version = context.Version();
        return context.WriteListAsync(items, (json, item) => mapping.Write(json, item, version));
    }

    /// <summary>Starts a streamed response with no minimum data rate: <c>docker service logs | less</c> may pause for an hour.</summary>
    public static void BeginStream(this HttpContext context)
    {
        context.Features.Get<IHttpResponseBodyFeature>()!.DisableBuffering();
        if (context.Features.Get<IHttpMinResponseDataRateFeature>() is { } rate)
        {
            rate.MinDataRate = null;
        }
    }

    /// <summary>Responses that an object was created.</summary>
    /// <param name="context">The request.</param>
    /// <param name="member">As this kind of object spells it: <c>ID</c> or <c>Id</c>.</param>
    /// <param name="id">The new object's.</param>
    public static Task CreatedAsync(this HttpContext context, string member, string id) => context.WriteAsync(
        json =>
        {
            json.WriteStartObject();
            json.WriteString(member, id);
            json.WriteEndObject();
        },
        StatusCodes.Status201Created);

    /// <summary>Responses that something was done, without content.</summary>
    public static Task Done(this HttpContext context, int status = StatusCodes.Status200OK)
    {
        context.Response.StatusCode = status;
        if (status != StatusCodes.Status204NoContent)
        {
            context.Response.ContentLength = 0;
        }

        return Task.CompletedTask;
    }

    /// <summary>Responses with an error's text; clients of versions that are too old read no JSON.</summary>
    public static Task WriteErrorAsync(this HttpContext context, int status, string message)
    {
        if (context.Version() < ApiVersion.Oldest)
        {
            context.Response.StatusCode = status;
            context.Response.ContentType = "text/plain; charset=utf-8";
            return context.Response.WriteAsync(message + "\n", context.RequestAborted);
        }

        return context.WriteAsync(
            json =>
            {
                json.WriteStartObject();
                json.WriteString("message", message);
                json.WriteEndObject();
            },
            status);
    }

    private static void Begin(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = Json;
    }

    private static async Task EndAsync(HttpContext context, ResponseBuffer buffer)
    {
        LineEnd.CopyTo(buffer.GetSpan(LineEnd.Length));
        buffer.Advance(LineEnd.Length);
        if (!context.Response.HasStarted)
        {
            context.Response.ContentLength = buffer.Length;
        }

        await context.Response.BodyWriter.WriteAsync(buffer.Written, context.RequestAborted);
    }
}

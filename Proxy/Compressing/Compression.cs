using System.Collections.Frozen;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace SwarmOrleans.Proxy;

/// <summary>Which responses of a route with <c>compress</c> are compressed, and their headers.</summary>
internal static class Compression
{
    private const int MinBytes = 1024;
    private const string Gzip = "gzip";

    private static readonly FrozenSet<string> Types = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "application/javascript",
        "application/json",
        "application/wasm",
        "application/x-javascript",
        "application/xml",
        "font/otf",
        "font/ttf");

    private static readonly FrozenSet<string> Streams = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "text/event-stream", "application/stream+json", "application/connect+json");

    /// <summary>Changes the response's headers. Null if its body stays as it is.</summary>
    public static Compressor? Begin(HttpContext context, bool hasBody)
    {
        var headers = context.Response.Headers;
        if (!IsCompressible(context.Response))
        {
            return null;
        }

        if (!HttpSyntax.HasToken(headers.Vary.ToString(), HeaderNames.AcceptEncoding))
        {
            headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        }

        if (!hasBody || !AcceptsGzip(context.Request))
        {
            return null;
        }

        headers.ContentEncoding = Gzip;
        headers.ContentLength = null;

        // These describe the bytes that the task has sent.
        headers.Remove(HeaderNames.AcceptRanges);
        headers.Remove(HeaderNames.ContentMD5);
        headers.Remove("Content-Digest");
        headers.Remove("Repr-Digest");
        if (headers.ETag is [{ } tag] && !tag.StartsWith("W/", StringComparison.Ordinal))
        {
            headers.ETag = $"W/{tag}";
        }

        return new Compressor(context.Response.BodyWriter);
    }

    private static bool IsCompressible(HttpResponse response)
    {
        var headers = response.Headers;
        var isFixed = headers.ContentEncoding.Count > 0
            || headers.ContentRange.Count > 0
            || HttpSyntax.HasToken(headers.CacheControl.ToString(), "no-transform")
            || HttpSyntax.HasToken(headers["X-Accel-Buffering"].ToString(), "no");
        return !isFixed && response.ContentLength is (null or >= MinBytes) && IsText(response.ContentType);
    }

    private static bool IsText(string? contentType)
    {
        var type = (contentType ?? "").Split(';')[0].Trim();
        var isText = Types.Contains(type)
            || type.StartsWith("text/", StringComparison.OrdinalIgnoreCase)
            || type.EndsWith("+json", StringComparison.OrdinalIgnoreCase)
            || type.EndsWith("+xml", StringComparison.OrdinalIgnoreCase);
        var isGrpc = type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);
        return isText && !isGrpc && !Streams.Contains(type);
    }

    private static bool AcceptsGzip(HttpRequest request) =>
        StringWithQualityHeaderValue.TryParseList(request.Headers.AcceptEncoding, out var codings)
        && codings.Any(c => c.Quality is (null or > 0) && c.Value.Equals(Gzip, StringComparison.OrdinalIgnoreCase));
}

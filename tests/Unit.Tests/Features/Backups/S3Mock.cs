using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>One bucket in memory, with as much of S3 as restic uses. It counts requests, and checks no keys.</summary>
internal sealed class S3Mock : IAsyncDisposable
{
    private const string CapMessage =
        "Cannot download file, download bandwidth or transaction (Class B) cap exceeded. "
        + "See the Caps & Alerts page to increase your cap.";

    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);
    private readonly List<string> _reads = [];
    private readonly Lock _gate = new();
    private readonly WebApplication _server;

    public S3Mock()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    public TargetAccess Access => new()
    {
        Url = $"s3:{_server.Urls.Single()}/bucket",
        Environment = { ["AWS_ACCESS_KEY_ID"] = "mock-id", ["AWS_SECRET_ACCESS_KEY"] = "mock-secret" },
    };

    /// <summary>The GET and HEAD requests for objects.</summary>
    public int Reads => _reads.Count;

    public int Lists { get; private set; }

    /// <summary>The other GET and HEAD requests, which ask for the bucket's region or existence.</summary>
    public int BucketRequests { get; private set; }

    /// <summary>What may still be downloaded. After that, every read is refused as by Backblaze B2.</summary>
    public long AllowedBytes { get; set; } = long.MaxValue;

    public Task StartAsync() => _server.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>Describes the requests since the last call, and resets the counts.</summary>
    public string TakeCounts()
    {
        lock (_gate)
        {
            var kinds = _reads.CountBy(KindOf).OrderBy(kind => kind.Key, StringComparer.Ordinal);
            var text = $"{Reads} reads ({string.Join(", ", kinds.Select(kind => $"{kind.Key} {kind.Value}"))}), "
                + $"{Lists} listings, {BucketRequests} requests about the bucket";
            _reads.Clear();
            Lists = 0;
            BucketRequests = 0;
            return text;
        }

        static string KindOf(string key) =>
            key.Split('/').Last(part => part is "config" or "keys" or "locks" or "snapshots" or "index" or "data");
    }

    private static byte[] Xml(XElement element) => Encoding.UTF8.GetBytes(element.ToString());

    private static byte[] Error(HttpResponse response, int status, string code, string message)
    {
        response.StatusCode = status;
        return Xml(new XElement("Error", new XElement("Code", code), new XElement("Message", message)));
    }

    // Without TLS, each chunk is sent as "SIZE;chunk-signature=...\r\nDATA\r\n".
    private static byte[] Unchunk(ReadOnlySpan<byte> body)
    {
        var content = new List<byte>();
        while (int.Parse(body[..body.IndexOf((byte)';')], NumberStyles.HexNumber, null) is > 0 and var size)
        {
            var start = body.IndexOf("\r\n"u8) + 2;
            content.AddRange(body.Slice(start, size));
            body = body[(start + size + 2)..];
        }

        return [.. content];
    }

    private async Task ServeAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        byte[] answer;
        lock (_gate)
        {
            answer = Answer(context.Request, body.ToArray(), context.Response);
        }

        if (answer.Length > 0)
        {
            context.Response.ContentLength = answer.Length;
            await context.Response.Body.WriteAsync(answer, context.RequestAborted);
        }
    }

    private byte[] Answer(HttpRequest request, byte[] body, HttpResponse response)
    {
        var key = request.Path.Value!["/bucket".Length..].TrimStart('/');
        if (key.Length == 0 && request.Query.ContainsKey("prefix"))
        {
            return List(request.Query["prefix"].ToString(), request.Query["delimiter"] == "/");
        }

        if (key.Length == 0)
        {
            BucketRequests++;
            return Xml(new XElement("LocationConstraint"));
        }

        switch (request.Method)
        {
            case "PUT":
                _objects[key] = request.Headers.ContainsKey("X-Amz-Decoded-Content-Length") ? Unchunk(body) : body;
                return [];
            case "DELETE":
                _objects.Remove(key);
                response.StatusCode = StatusCodes.Status204NoContent;
                return [];
            default:
                return Read(key, request, response);
        }
    }

    private byte[] Read(string key, HttpRequest request, HttpResponse response)
    {
        _reads.Add(key);
        if (AllowedBytes <= 0)
        {
            return Error(response, StatusCodes.Status403Forbidden, "AccessDenied", CapMessage);
        }

        if (!_objects.TryGetValue(key, out var content))
        {
            return Error(response, StatusCodes.Status404NotFound, "NoSuchKey", "The specified key does not exist.");
        }

        response.Headers.LastModified = "Sat, 01 Jan 2000 00:00:00 GMT";
        response.Headers.ETag = $"\"{Convert.ToHexStringLower(SHA256.HashData(content))[..32]}\"";
        if (request.GetTypedHeaders().Range?.Ranges.Single() is { From: { } from } range)
        {
            var end = (int)Math.Min(range.To + 1 ?? content.Length, content.Length);
            response.StatusCode = StatusCodes.Status206PartialContent;
            response.Headers.ContentRange = $"bytes {from}-{end - 1}/{content.Length}";
            content = content[(int)from..end];
        }

        AllowedBytes -= request.Method == "GET" ? content.Length : 0;
        if (AllowedBytes < 0)
        {
            response.Headers.Clear();
            return Error(response, StatusCodes.Status403Forbidden, "AccessDenied", CapMessage);
        }

        return content;
    }

    private byte[] List(string prefix, bool hasFolders)
    {
        Lists++;
        var found = _objects
            .Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
            .ToLookup(pair => hasFolders && pair.Key.IndexOf('/', prefix.Length) >= 0);
        var files = found[false].Select(
            pair => new XElement("Contents", new XElement("Key", pair.Key), new XElement("Size", pair.Value.Length)));
        var folders = found[true]
            .Select(pair => pair.Key[..(pair.Key.IndexOf('/', prefix.Length) + 1)])
            .Distinct()
            .Select(folder => new XElement("CommonPrefixes", new XElement("Prefix", folder)));
        return Xml(new XElement("ListBucketResult", new XElement("IsTruncated", false), files, folders));
    }
}

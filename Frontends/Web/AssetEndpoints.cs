using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Web.Access;

namespace SwarmOrleans.Web;

/// <summary>Embedded styles and scripts. Their URLs include a content hash, so browsers can cache them.</summary>
internal static class AssetEndpoints
{
    public const string Path = "/assets";

    private static readonly Dictionary<string, Asset> Assets = new[] { ("console.css", "text/css"), ("console.js", "text/javascript"), ("idiomorph.min.js", "text/javascript"), ("icon.svg", "image/svg+xml") }
        .Concat([("terminal.js", "text/javascript"), ("xterm.min.js", "text/javascript"), ("xterm-fit.min.js", "text/javascript"), ("xterm.css", "text/css")])
        .Concat([("range.js", "text/javascript"), ("charts.js", "text/javascript"), ("logs.js", "text/javascript")])
        .ToDictionary(a => a.Item1, a => Read(a.Item1, a.Item2));

    /// <summary>Where a page finds it.</summary>
    public static string AddressOf(string name) => $"{Path}/{name}?{Assets[name].Version}";

    public static void Map(IEndpointRouteBuilder routes) => routes.For(Operation.Public).MapGet($"{Path}/{{name}}", async context =>
    {
        if (!Assets.TryGetValue((string)context.Request.RouteValues["name"]!, out var asset))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        context.Response.ContentType = asset.Type;
        context.Response.ContentLength = asset.Content.Length;
        context.Response.Headers.CacheControl = "public, max-age=31536000, immutable";
        await context.Response.Body.WriteAsync(asset.Content, context.RequestAborted);
    });

    private static Asset Read(string name, string type)
    {
        using var stream = typeof(AssetEndpoints).Assembly.GetManifestResourceStream(name)!;
        var content = new byte[stream.Length];
        stream.ReadExactly(content);
        return new Asset($"{type}; charset=utf-8", content, Convert.ToHexStringLower(SHA256.HashData(content))[..12]);
    }

    private sealed record Asset(string Type, byte[] Content, string Version);
}

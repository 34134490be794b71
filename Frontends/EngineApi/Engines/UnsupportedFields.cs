using System.Text.Json;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Rejects container fields that an older engine would silently ignore.</summary>
internal static class UnsupportedFields
{
    private const int Longest = 4 << 20;

    private static readonly (string Path, int Minor)[] OfContainers =
    [
        ("HostConfig.Annotations", 43), ("Healthcheck.StartInterval", 44), ("HostConfig.Mounts.BindOptions.ReadOnlyNonRecursive", 44),
        ("HostConfig.Mounts.BindOptions.ReadOnlyForceRecursive", 44), ("HostConfig.Mounts.BindOptions.CreateMountpoint", 42),
        ("HostConfig.Mounts.VolumeOptions.Subpath", 45), ("HostConfig.Mounts.TmpfsOptions.Options", 46), ("HostConfig.Mounts.ImageOptions", 48),
    ];

    /// <summary>Refuses a request that means something else in <paramref name="version"/>.</summary>
    /// <exception cref="ApiException">It does; the message names what, and the engine's version.</exception>
    public static async Task RefuseAsync(HttpContext context, ApiVersion version)
    {
        var isForImages = context.Request.Path.StartsWithSegments("/images", StringComparison.Ordinal);
        var hasPlatforms = isForImages && context.Request.Query["platform"].Count > 1;
        Require(!hasPlatforms || version > ApiVersion.Legacy, "several platforms", 52);
        if (context.Request.Path != "/containers/create" || context.Request.ContentLength is null or > Longest)
        {
            return;
        }

        context.Request.EnableBuffering();
        try
        {
            using var json = await JsonDocument.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted);
            foreach (var (path, minor) in OfContainers.Where(m => version < new ApiVersion(1, m.Minor)))
            {
                Require(!Has(json.RootElement, path.Split('.')), path, minor);
            }

            // An older engine uses only the first network.
            var networks = json.RootElement.TryGetProperty("NetworkingConfig", out var networking) && networking.ValueKind == JsonValueKind.Object
                && networking.TryGetProperty("EndpointsConfig", out var endpoints) && endpoints.ValueKind == JsonValueKind.Object ? endpoints.EnumerateObject().Count() : 0;
            Require(networks < 2 || version >= new ApiVersion(1, 44), "NetworkingConfig.EndpointsConfig with several networks", 44);
        }
        catch (JsonException)
        {
            // The engine says it in its own words.
        }

        context.Request.Body.Position = 0;

        void Require(bool holds, string what, int minor)
        {
            if (!holds)
            {
                throw ApiException.BadRequest($"{what}: needs API version 1.{minor}, and the Docker engine of this machine has {version}");
            }
        }
    }

    private static bool Has(JsonElement json, ReadOnlySpan<string> path)
    {
        if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in json.EnumerateArray())
            {
                if (Has(item, path))
                {
                    return true;
                }
            }

            return false;
        }

        return path.Length == 0
            ? json.ValueKind is not (JsonValueKind.Null or JsonValueKind.False) && json.ToString() is not ("0" or "" or "{}" or "[]")
            : json.ValueKind == JsonValueKind.Object && json.TryGetProperty(path[0], out var inner) && Has(inner, path[1..]);
    }
}

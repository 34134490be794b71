using System.Security.Cryptography;
using System.Text.Json;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Resolves an image's digest and platforms, and verifies registry credentials.</summary>
internal sealed class RegistryClient(RegistryTransport transport, TimeProvider time)
{
    // For a whole lookup, bodies included: a client waits for it before it creates a service.
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);

    private static readonly string[] ManifestTypes =
    [
        "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
        "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
    ];

    /// <exception cref="ApiException">The reference is invalid.</exception>
    public static ImageReference ParseImage(string text) => ImageReference.TryParse(text) ?? throw ApiException.BadRequest("invalid reference format");

    /// <exception cref="ApiException">The registry has no such image, refuses, or does not answer.</exception>
    public Task<ImageFacts> InspectAsync(ImageReference image, RegistryLogin login, CancellationToken cancellationToken) =>
        AskAsync(image.ApiHost, $"repository:{image.Repository}:pull", login, async session =>
        {
            var (manifest, type) = await session.GetAsync($"{image.Repository}/manifests/{image.Manifest}", ManifestTypes);
            using var json = JsonDocument.Parse(manifest);
            var digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(manifest));
            return new ImageFacts(type, digest, manifest.Length, await PlatformsAsync(session, image.Repository, json.RootElement));
        }, cancellationToken);

    /// <summary>Returns when the registry lets the user in.</summary>
    /// <exception cref="ApiException">It does not, or does not answer.</exception>
    public Task CheckAsync(string host, RegistryLogin login, CancellationToken cancellationToken) =>
        AskAsync(host, "", login, session => session.GetAsync(""), cancellationToken);

    private async Task<T> AskAsync<T>(string host, string scope, RegistryLogin login, Func<RegistrySession, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LookupTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            using var http = transport.Connect(host);
            return await ask(new RegistrySession(http, host, scope, login, transport.IsInsecure(host), either.Token));
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or InvalidOperationException or KeyNotFoundException or FormatException
            or UnauthorizedAccessException or NotSupportedException)
        {
            throw new ApiException(500, $"request to registry {host} failed: {e.GetBaseException().Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ApiException(500, $"request to registry {host} timed out");
        }
    }

    private static async Task<IReadOnlyList<ImagePlatform>> PlatformsAsync(RegistrySession session, string repository, JsonElement manifest)
    {
        if (manifest.TryGetProperty("manifests", out var images))
        {
            return [.. images.EnumerateArray().Where(i => i.TryGetProperty("platform", out _)).Select(i => ImagePlatform.Read(i.GetProperty("platform")))];
        }

        var (configuration, _) = await session.GetAsync($"{repository}/blobs/{manifest.GetProperty("config").GetProperty("digest").GetString()}");
        using var json = JsonDocument.Parse(configuration);
        return [ImagePlatform.Read(json.RootElement)];
    }
}

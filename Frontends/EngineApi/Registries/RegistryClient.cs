using System.Security.Cryptography;
using System.Text.Json;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Resolves an image's digest and platforms, and verifies registry credentials.</summary>
internal sealed class RegistryClient(RegistryTransport transport, TimeProvider time)
{
    // For a whole lookup, bodies included: a client waits for it before it creates a service.
    public static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);

    public static readonly string[] ManifestTypes =
    [
        "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
        "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
    ];

    /// <exception cref="ApiException">The reference is invalid.</exception>
    public static ImageReference ParseImage(string text) => ImageReference.TryParse(text) ?? throw ApiException.BadRequest("invalid reference format");

    /// <exception cref="ApiException">The registry has no such image, refuses, or does not answer.</exception>
    public Task<ImageFacts> InspectAsync(ImageReference image, RegistryLogin login, CancellationToken cancellationToken) =>
        AskAsync(image.ApiHost, $"repository:{image.Repository}:pull", login, async (session, stop) =>
        {
            var (manifest, type) =
                await session.GetAsync($"{image.Repository}/manifests/{image.Manifest}", ManifestTypes, stop);
            using var json = JsonDocument.Parse(manifest);
            var digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(manifest));
            var platforms = await PlatformsAsync(session, image.Repository, json.RootElement, stop);
            return new ImageFacts(type, digest, manifest.Length, platforms);
        }, cancellationToken);

    /// <summary>Returns when the registry lets the user in.</summary>
    /// <exception cref="ApiException">It does not, or does not answer.</exception>
    public Task CheckAsync(string host, RegistryLogin login, CancellationToken cancellationToken) =>
        AskAsync(host, "", login, (session, stop) => session.GetAsync("", [], stop), cancellationToken);

    private Task<T> AskAsync<T>(
        string host,
        string scope,
        RegistryLogin login,
        Func<RegistrySession, CancellationToken, Task<T>> ask,
        CancellationToken cancellationToken)
    {
        return RegistryErrors.GuardAsync(host, ConnectAsync, LookupTimeout, time, cancellationToken);

        async Task<T> ConnectAsync(CancellationToken stop)
        {
            using var http = transport.Connect(host);
            return await ask(new RegistrySession(http, host, scope, login, transport.IsInsecure(host)), stop);
        }
    }

    private static async Task<IReadOnlyList<ImagePlatform>> PlatformsAsync(
        RegistrySession session, string repository, JsonElement manifest, CancellationToken cancellationToken)
    {
        if (manifest.TryGetProperty("manifests", out var images))
        {
            return [.. images.EnumerateArray().Where(i => i.TryGetProperty("platform", out _)).Select(i => ImagePlatform.Read(i.GetProperty("platform")))];
        }

        var path = $"{repository}/blobs/{manifest.GetProperty("config").GetProperty("digest").GetString()}";
        var (configuration, _) = await session.GetAsync(path, [], cancellationToken);
        using var json = JsonDocument.Parse(configuration);
        return [ImagePlatform.Read(json.RootElement)];
    }
}

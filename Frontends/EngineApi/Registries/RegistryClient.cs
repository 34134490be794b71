using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Resolves an image's digest and platforms, and verifies registry credentials.</summary>
internal sealed class RegistryClient(HttpClient http, IReadOnlyCollection<string> plainRegistries)
{
    private const int LargestDocument = 4 << 20;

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
            var (manifest, type) = await session.GetAsync($"{image.Repository}/manifests/{image.Manifest}", ManifestTypes, cancellationToken);
            using var json = JsonDocument.Parse(manifest);
            var digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(manifest));
            return new ImageFacts(type, digest, manifest.Length, await PlatformsAsync(session, image.Repository, json.RootElement, cancellationToken));
        }, cancellationToken);

    /// <summary>Returns when the registry lets the user in.</summary>
    /// <exception cref="ApiException">It does not, or does not answer.</exception>
    public Task CheckAsync(string host, RegistryLogin login, CancellationToken cancellationToken) =>
        AskAsync(host, "", login, session => session.GetAsync("", [], cancellationToken), cancellationToken);

    private async Task<T> AskAsync<T>(string host, string scope, RegistryLogin login, Func<Session, Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            // As engines do: a registry on this machine may do without TLS.
            var isPlain = host.Split(':')[0] is "localhost" or "127.0.0.1" || plainRegistries.Contains(host);
            return await ask(new Session(http, host, scope, login, isPlain));
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or InvalidOperationException or KeyNotFoundException or UriFormatException)
        {
            throw new ApiException(500, $"request to registry {host} failed: {e.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ApiException(500, $"request to registry {host} timed out");
        }
    }

    private static async Task<IReadOnlyList<ImagePlatform>> PlatformsAsync(
        Session session, string repository, JsonElement manifest, CancellationToken cancellationToken)
    {
        if (manifest.TryGetProperty("manifests", out var images))
        {
            return [.. images.EnumerateArray().Where(i => i.TryGetProperty("platform", out _)).Select(i => ImagePlatform.Read(i.GetProperty("platform")))];
        }

        var (configuration, _) = await session.GetAsync($"{repository}/blobs/{manifest.GetProperty("config").GetProperty("digest").GetString()}", [], cancellationToken);
        using var json = JsonDocument.Parse(configuration);
        return [ImagePlatform.Read(json.RootElement)];
    }

    /// <summary>Requests for one purpose; what the registry wants to know of the caller is asked for once.</summary>
    private sealed class Session(HttpClient http, string host, string scope, RegistryLogin login, bool isPlain)
    {
        private AuthenticationHeaderValue? _authorization = login.RegistryToken.Length > 0 ? new AuthenticationHeaderValue("Bearer", login.RegistryToken) : null;
        private string _scheme = "https";

        public async Task<(byte[] Body, string Type)> GetAsync(string path, string[] accepted, CancellationToken cancellationToken)
        {
            using var first = await SendAsync(path, accepted, cancellationToken);
            if (first.StatusCode != HttpStatusCode.Unauthorized || first.Headers.WwwAuthenticate.FirstOrDefault() is not { } challenge)
            {
                return await ReadAsync(first, cancellationToken);
            }

            _authorization = await AnswerAsync(challenge, cancellationToken);
            using var second = await SendAsync(path, accepted, cancellationToken);
            return await ReadAsync(second, cancellationToken);
        }

        private async Task<HttpResponseMessage> SendAsync(string path, string[] accepted, CancellationToken cancellationToken)
        {
            try
            {
                return await SendOnceAsync(path, accepted, cancellationToken);
            }
            catch (HttpRequestException) when (isPlain && _scheme == "https")
            {
                _scheme = "http";
                return await SendOnceAsync(path, accepted, cancellationToken);
            }
        }

        private async Task<HttpResponseMessage> SendOnceAsync(string path, string[] accepted, CancellationToken cancellationToken)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{_scheme}://{host}/v2/{path}");
            request.Headers.Authorization = _authorization;
            foreach (var type in accepted)
            {
                request.Headers.Accept.ParseAdd(type);
            }

            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }

        private async Task<AuthenticationHeaderValue?> AnswerAsync(AuthenticationHeaderValue challenge, CancellationToken cancellationToken)
        {
            if (!challenge.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
            {
                return login.Basic;
            }

            var asked = (challenge.Parameter ?? "").Split(',').Select(p => p.Trim().Split('=', 2)).Where(p => p.Length == 2).ToDictionary(p => p[0], p => p[1].Trim('"'));
            var query = $"service={Uri.EscapeDataString(asked.GetValueOrDefault("service", ""))}{(scope.Length > 0 ? "&scope=" : "")}{Uri.EscapeDataString(scope)}";
            using var request = login.IdentityToken.Length > 0
                ? new HttpRequestMessage(HttpMethod.Post, asked["realm"])
                {
                    Content = new StringContent(
                        $"{query}&grant_type=refresh_token&client_id={Product.Name}&refresh_token={Uri.EscapeDataString(login.IdentityToken)}",
                        MediaTypeHeaderValue.Parse("application/x-www-form-urlencoded")),
                }
                : new HttpRequestMessage(HttpMethod.Get, $"{asked["realm"]}?{query}");
            request.Headers.Authorization = login.IdentityToken.Length > 0 ? null : login.Basic;
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var (body, _) = await ReadAsync(response, cancellationToken);
            using var json = JsonDocument.Parse(body);
            var token = json.RootElement.TryGetProperty("token", out var named) ? named : json.RootElement.GetProperty("access_token");
            return new AuthenticationHeaderValue("Bearer", token.GetString());
        }

        private async Task<(byte[] Body, string Type)> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
        {
            if (response.StatusCode != HttpStatusCode.OK)
            {
                throw response.StatusCode switch
                {
                    HttpStatusCode.NotFound => ApiException.NotFound("manifest unknown: manifest unknown"),
                    HttpStatusCode.Unauthorized => new ApiException(401, "unauthorized: authentication required"),
                    HttpStatusCode.Forbidden => new ApiException(403, "denied: requested access to the resource is denied"),
                    var status => new ApiException(500, $"registry {host} returned status {(int)status}"),
                };
            }

            await response.Content.LoadIntoBufferAsync(LargestDocument, cancellationToken);
            return (await response.Content.ReadAsByteArrayAsync(cancellationToken), response.Content.Headers.ContentType?.MediaType ?? "");
        }
    }
}

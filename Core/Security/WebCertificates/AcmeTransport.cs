using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Requests to an ACME server: signatures, nonces and problem documents. Every failure is an <see cref="AcmeException"/>.</summary>
internal sealed class AcmeTransport(HttpMessageHandler handler, string directoryUrl, AcmeKey key, TimeProvider time) : IDisposable
{
    private const int NonceAttempts = 10;

    private readonly HttpClient _http = new(handler)
    {
        Timeout = TimeSpan.FromSeconds(30),
        MaxResponseContentBufferSize = 256 << 10,
        DefaultRequestHeaders = { { "User-Agent", $"SwarmOrleans/{BuildVersion.Text}" } },
    };

    private AcmeDirectory? _directory;
    private string? _nonce;

    public async Task<AcmeDirectory> DirectoryAsync(CancellationToken cancellationToken) => _directory ??= (await GetAsync(directoryUrl, cancellationToken)).Read<AcmeDirectory>();

    public Task<AcmeResponse> GetAsync(string url, CancellationToken cancellationToken) => SendAsync(HttpMethod.Get, url, null, cancellationToken);

    public async Task<AcmeResponse> PostAsync(string url, string? accountUrl, JsonObject? payload, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (_nonce is null)
            {
                await SendAsync(HttpMethod.Head, (await DirectoryAsync(cancellationToken)).NewNonce, null, cancellationToken);
            }

            try
            {
                // A charset in the media type is refused.
                var content = new StringContent(key.Sign(url, _nonce ?? "", accountUrl, payload), new MediaTypeHeaderValue("application/jose+json"));
                return await SendAsync(HttpMethod.Post, url, content, cancellationToken);
            }
            catch (AcmeException e) when (e.Type == "badNonce" && attempt < NonceAttempts)
            {
                // The error came with a new nonce.
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<AcmeResponse> SendAsync(HttpMethod method, string url, HttpContent? content, CancellationToken cancellationToken)
    {
        var target = Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme == Uri.UriSchemeHttps ? uri : throw new AcmeException($"'{url}' is not an https URL");
        using var request = new HttpRequestMessage(method, target) { Content = content };
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            var headers = response.Headers;
            _nonce = headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.First() : null;
            var result = new AcmeResponse(
                await response.Content.ReadAsStringAsync(cancellationToken), headers.Location?.OriginalString, headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - time.GetUtcNow()));
            if (response.IsSuccessStatusCode)
            {
                return result;
            }

            var isProblem = response.Content.Headers.ContentType?.MediaType == "application/problem+json" && result.Body.Length > 0;
            var problem = isProblem ? result.Read<AcmeProblem>() : new AcmeProblem($"HTTP {(int)response.StatusCode}", url);
            var isRefusal = response.StatusCode < HttpStatusCode.InternalServerError;
            throw problem.ToException(isRefusal, result.RetryAfter, response.StatusCode);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new AcmeException($"cannot reach {target.Authority}: {(e is HttpRequestException ? e.GetBaseException().Message : "timed out")}", e);
        }
    }
}

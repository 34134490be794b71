using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Client for the node's Docker engine, which may be down or have an older API version.</summary>
/// <param name="socket">Path of its socket.</param>
internal sealed class LocalEngine(string socket) : IDisposable
{
    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(UnixSocketHandler.To(socket)) { BaseAddress = new Uri("http://docker"), Timeout = Timeout.InfiniteTimeSpan };
    private (DateTime Started, ApiVersion Newest)? _known;

    /// <summary>The engine's answer to a request; the caller reads its content.</summary>
    /// <exception cref="ApiException">It does not answer.</exception>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException e)
        {
            throw ConnectionError(e.InnerException ?? e);
        }
    }

    /// <summary>A connection of its own.</summary>
    /// <exception cref="ApiException">It does not answer.</exception>
    public async Task<Socket> ConnectAsync(CancellationToken cancellationToken)
    {
        var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken);
            return connection;
        }
        catch (SocketException e)
        {
            connection.Dispose();
            throw ConnectionError(e);
        }
    }

    /// <summary>The response to a GET; null on any error.</summary>
    public async Task<JsonDocument?> TryGetAsync(string pathAndQuery, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, await PathAsync(ApiVersion.Legacy, pathAndQuery, cancellationToken));
            using var response = await SendAsync(request, cancellationToken);
            return response.IsSuccessStatusCode
                ? await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(cancellationToken), cancellationToken: cancellationToken)
                : null;
        }
        catch (ApiException)
        {
            return null;
        }
    }

    /// <summary>Sends a request without a body and parses the response.</summary>
    /// <exception cref="ApiException">The engine is unavailable or returns an error.</exception>
    public async Task<JsonNode?> RequestAsync(HttpMethod method, string pathAndQuery, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, await PathAsync(ApiVersion.Legacy, pathAndQuery, cancellationToken));
        using var response = await SendAsync(request, cancellationToken);
        var json = JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        return response.IsSuccessStatusCode ? json : throw new ApiException((int)response.StatusCode, $"{json?["message"]}");
    }

    /// <summary>The newest version that both the client and the engine speak.</summary>
    /// <exception cref="ApiException">It does not answer, or is none.</exception>
    public async Task<ApiVersion> VersionAsync(ApiVersion wanted, CancellationToken cancellationToken)
    {
        // A restarted engine recreates its socket.
        var started = File.GetLastWriteTimeUtc(socket);
        if (_known is not { } known || known.Started != started)
        {
            _known = known = (started, await AskVersionAsync(cancellationToken));
        }

        return wanted < known.Newest ? wanted : known.Newest;
    }

    /// <summary>A path with the version that <see cref="VersionAsync"/> finds.</summary>
    public async Task<string> PathAsync(ApiVersion wanted, string pathAndQuery, CancellationToken cancellationToken) =>
        $"/v{await VersionAsync(wanted, cancellationToken)}{pathAndQuery}";

    public void Dispose() => _http.Dispose();

    private ApiException ConnectionError(Exception cause) => ApiException.Unavailable($"cannot connect to the Docker engine at {socket}: {cause.Message}");

    private async Task<ApiVersion> AskVersionAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(VersionTimeout);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/version");
            using var response = await SendAsync(request, timeout.Token);
            using var json = await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(timeout.Token), cancellationToken: timeout.Token);
            if (json.RootElement.TryGetProperty("Platform", out var platform) && platform.TryGetProperty("Name", out var name) && name.ValueEquals(Product.Name))
            {
                throw ApiException.Unavailable($"--docker-socket: {socket} leads to a swarmd, not to a Docker engine");
            }

            return ApiVersion.TryParse(json.RootElement.GetProperty("ApiVersion").GetString(), out var newest)
                ? newest
                : throw ApiException.Unavailable($"the Docker engine at {socket} did not report its API version");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiException.Unavailable($"request to the Docker engine at {socket} timed out");
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw ApiException.Unavailable($"the server at {socket} is not a Docker engine");
        }
    }
}

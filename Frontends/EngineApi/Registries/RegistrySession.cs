using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>The requests of one lookup, which share a scheme and a token.</summary>
internal sealed partial class RegistrySession(
    HttpClient http, string host, string scope, RegistryLogin login, bool isInsecure)
{
    private const string Bearer = "Bearer";

    private AuthenticationHeaderValue? _authorization = login.RegistryToken.Length > 0 ? new(Bearer, login.RegistryToken) : null;
    private string _scheme = "https";

    public async Task<(byte[] Body, string Type)> GetAsync(
        string path, string[] accepted, CancellationToken cancellationToken)
    {
        using var response = await AuthorizeAsync(HttpMethod.Get, path, accepted, cancellationToken);
        return await ReadAsync(response, cancellationToken);
    }

    /// <summary>The digest of the content; null if the registry gives none, or an error.</summary>
    public async Task<string?> HeadAsync(string path, string[] accepted, CancellationToken cancellationToken)
    {
        using var response = await AuthorizeAsync(HttpMethod.Head, path, accepted, cancellationToken);
        return response.IsSuccessStatusCode && response.Headers.TryGetValues("Docker-Content-Digest", out var digests)
            ? digests.First()
            : null;
    }

    /// <summary>A successful response, whose body of any size is yet to be read.</summary>
    public async Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancellationToken)
    {
        var response = await AuthorizeAsync(HttpMethod.Get, path, [], cancellationToken);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            throw RegistryErrors.Of(host, (int)response.StatusCode, await BodyOfAsync(response, cancellationToken));
        }
    }

    /// <summary>Parses the parameters of a challenge. Quoted values may contain commas and escapes.</summary>
    internal static Dictionary<string, string> ParametersOf(string text) => Parameter().Matches(text).GroupBy(m => m.Groups["name"].Value.ToLowerInvariant())
        .ToDictionary(name => name.Key, matches => Escape().Replace(matches.First().Groups["value"].Value, "$1"));

    private Uri UriOf(string path) => new($"{_scheme}://{host}/v2/{path}");

    private async Task<HttpResponseMessage> AuthorizeAsync(
        HttpMethod method, string path, string[] accepted, CancellationToken cancellationToken)
    {
        var first = await SendAsync(method, path, accepted, cancellationToken);

        // A host that the registry redirects to gets no credentials.
        var isRedirected = first.RequestMessage?.RequestUri?.Host != UriOf(path).Host;
        if (first.StatusCode != HttpStatusCode.Unauthorized || isRedirected)
        {
            return first;
        }

        var challenge = first.Headers.WwwAuthenticate
            .FirstOrDefault(c => c.Scheme.Equals(Bearer, StringComparison.OrdinalIgnoreCase));
        first.Dispose();
        _authorization = challenge is null
            ? login.Basic
            : new(Bearer, await FetchTokenAsync(ParametersOf(challenge.Parameter ?? ""), cancellationToken));
        return await SendAsync(method, path, accepted, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, string[] accepted, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(method, UriOf(path));
            request.Headers.Authorization = _authorization;
            Array.ForEach(accepted, request.Headers.Accept.ParseAdd);
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException e) when (isInsecure && _scheme == "https" && e.HttpRequestError != HttpRequestError.ConfigurationLimitExceeded)
        {
            _scheme = "http";
            return await SendAsync(method, path, accepted, cancellationToken);
        }
    }

    private async Task<string?> FetchTokenAsync(
        Dictionary<string, string> challenge, CancellationToken cancellationToken)
    {
        var realm = challenge.GetValueOrDefault("realm") ?? throw new FormatException("its Bearer challenge has no realm");
        var fields = new Dictionary<string, string?> { ["service"] = challenge.GetValueOrDefault("service"), ["scope"] = scope }.Where(f => f.Value is { Length: > 0 });
        using var request = login.IdentityToken.Length > 0
            ? new HttpRequestMessage(HttpMethod.Post, realm)
            {
                Content = new FormUrlEncodedContent([.. fields!, new("grant_type", "refresh_token"), new("client_id", Product.Name), new("refresh_token", login.IdentityToken)]),
            }
            : new HttpRequestMessage(HttpMethod.Get, QueryHelpers.AddQueryString(realm, fields.Append(new("account", login.User.Length > 0 ? login.User : null))))
            {
                Headers = { Authorization = login.Basic },
            };
        using var response = await http.SendAsync(request, cancellationToken);
        using var json = JsonDocument.Parse((await ReadAsync(response, cancellationToken)).Body);
        return Field("access_token") ?? Field("token") ?? throw new FormatException("its token service returned no token");

        string? Field(string name) => json.RootElement.TryGetProperty(name, out var value) && value.GetString() is { Length: > 0 } text ? text : null;
    }

    private async Task<byte[]> BodyOfAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        await response.Content.LoadIntoBufferAsync(http.MaxResponseContentBufferSize, cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    private async Task<(byte[] Body, string Type)> ReadAsync(
        HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var body = await BodyOfAsync(response, cancellationToken);
        return response.IsSuccessStatusCode ? (body, response.Content.Headers.ContentType?.MediaType ?? "") : throw RegistryErrors.Of(host, (int)response.StatusCode, body);
    }

    [GeneratedRegex("""(?<name>[\w-]+)\s*=\s*(?:"(?<value>(?:[^"\\]|\\.)*)"|(?<value>[^\s,]*))""")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}

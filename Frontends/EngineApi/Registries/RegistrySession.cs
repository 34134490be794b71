using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>The requests of one lookup, which share a scheme, a token and a timeout.</summary>
internal sealed partial class RegistrySession(HttpClient http, string host, string scope, RegistryLogin login, bool isInsecure, CancellationToken cancellationToken)
{
    private const string Bearer = "Bearer";

    private AuthenticationHeaderValue? _authorization = login.RegistryToken.Length > 0 ? new(Bearer, login.RegistryToken) : null;
    private string _scheme = "https";

    public async Task<(byte[] Body, string Type)> GetAsync(string path, params string[] accepted)
    {
        using var first = await SendAsync(path, accepted);

        // A host that the registry redirects to gets no credentials.
        if (first.StatusCode != HttpStatusCode.Unauthorized || first.RequestMessage?.RequestUri?.Host != UriOf(path).Host)
        {
            return await ReadAsync(first);
        }

        var challenge = first.Headers.WwwAuthenticate.FirstOrDefault(c => c.Scheme.Equals(Bearer, StringComparison.OrdinalIgnoreCase));
        _authorization = challenge is null ? login.Basic : new(Bearer, await FetchTokenAsync(ParametersOf(challenge.Parameter ?? "")));
        using var second = await SendAsync(path, accepted);
        return await ReadAsync(second);
    }

    /// <summary>Parses the parameters of a challenge. Quoted values may contain commas and escapes.</summary>
    internal static Dictionary<string, string> ParametersOf(string text) => Parameter().Matches(text).GroupBy(m => m.Groups["name"].Value.ToLowerInvariant())
        .ToDictionary(name => name.Key, matches => Escape().Replace(matches.First().Groups["value"].Value, "$1"));

    private Uri UriOf(string path) => new($"{_scheme}://{host}/v2/{path}");

    private async Task<HttpResponseMessage> SendAsync(string path, string[] accepted)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, UriOf(path)) { Headers = { Authorization = _authorization } };
            Array.ForEach(accepted, request.Headers.Accept.ParseAdd);
            return await http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException e) when (isInsecure && _scheme == "https" && e.HttpRequestError != HttpRequestError.ConfigurationLimitExceeded)
        {
            _scheme = "http";
            return await SendAsync(path, accepted);
        }
    }

    private async Task<string?> FetchTokenAsync(Dictionary<string, string> challenge)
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
        using var json = JsonDocument.Parse((await ReadAsync(response)).Body);
        return Field("access_token") ?? Field("token") ?? throw new FormatException("its token service returned no token");

        string? Field(string name) => json.RootElement.TryGetProperty(name, out var value) && value.GetString() is { Length: > 0 } text ? text : null;
    }

    private async Task<(byte[] Body, string Type)> ReadAsync(HttpResponseMessage response)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return response.IsSuccessStatusCode ? (body, response.Content.Headers.ContentType?.MediaType ?? "") : throw RegistryErrors.Of(host, (int)response.StatusCode, body);
    }

    [GeneratedRegex("""(?<name>[\w-]+)\s*=\s*(?:"(?<value>(?:[^"\\]|\\.)*)"|(?<value>[^\s,]*))""")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}

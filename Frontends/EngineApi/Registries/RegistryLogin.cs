using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Registry credentials from the <c>X-Registry-Auth</c> header.</summary>
internal sealed record RegistryLogin(string User, string Password, string IdentityToken, string RegistryToken)
{
    public static readonly RegistryLogin None = new("", "", "", "");

    /// <summary>Parses base64 or base64url JSON. As in Docker, a malformed header means anonymous access.</summary>
    public static RegistryLogin Parse(string header)
    {
        try
        {
            using var json = JsonDocument.Parse(Base64Url.DecodeFromChars(header.Replace('+', '-').Replace('/', '_')));
            return new RegistryLogin(Field("username"), Field("password"), Field("identitytoken"), Field("registrytoken"));

            string Field(string name) => json.RootElement.EnumerateObject()
                .Where(p => p.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && p.Value.ValueKind == JsonValueKind.String).Select(p => p.Value.GetString()!).LastOrDefault("");
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            return None;
        }
    }

    /// <summary>The name and password, where there are any.</summary>
    public AuthenticationHeaderValue? Basic =>
        User.Length == 0 ? null : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}")));
}

using System.Buffers.Text;
using System.Text.Json;

namespace SwarmOrleans.Contracts;

/// <summary>Registry credentials, from the <c>X-Registry-Auth</c> header or a service's pull options.</summary>
public sealed class RegistryAuthFields
{
    private readonly Dictionary<string, string> _fields = new(StringComparer.OrdinalIgnoreCase);

    private RegistryAuthFields()
    {
    }

    /// <summary>Null if it is missing, as are the others.</summary>
    public string? Username => _fields.GetValueOrDefault("username");

    /// <summary>The user's password.</summary>
    public string? Password => _fields.GetValueOrDefault("password");

    /// <summary>The registry that they are for.</summary>
    public string? ServerAddress => _fields.GetValueOrDefault("serveraddress");

    /// <summary>An OAuth refresh token.</summary>
    public string? IdentityToken => _fields.GetValueOrDefault("identitytoken");

    /// <summary>A bearer token.</summary>
    public string? RegistryToken => _fields.GetValueOrDefault("registrytoken");

    /// <summary>Parses JSON in base64 or base64url. As in Docker, keys ignore case. Null if it is malformed.</summary>
    public static RegistryAuthFields? TryParse(string encoded)
    {
        ArgumentNullException.ThrowIfNull(encoded);
        try
        {
            using var json = JsonDocument.Parse(Base64Url.DecodeFromChars(encoded.Replace('+', '-').Replace('/', '_')));
            var credentials = new RegistryAuthFields();
            if (json.RootElement.ValueKind == JsonValueKind.Null)
            {
                return credentials;
            }

            foreach (var field in json.RootElement.EnumerateObject())
            {
                if (field.Value.ValueKind == JsonValueKind.String)
                {
                    credentials._fields[field.Name] = field.Value.GetString()!;
                }
            }

            return credentials;
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}

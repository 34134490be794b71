using System.Net.Http.Headers;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Registry credentials from the <c>X-Registry-Auth</c> header.</summary>
internal sealed record RegistryLogin(string User, string Password, string IdentityToken, string RegistryToken)
{
    public static readonly RegistryLogin None = new("", "", "", "");

    /// <summary>Parses base64 or base64url JSON. As in Docker, a malformed header means anonymous access.</summary>
    public static RegistryLogin Parse(string header)
    {
        if (RegistryAuthFields.TryParse(header) is not { } given)
        {
            return None;
        }

        return new RegistryLogin(
            given.Username ?? "", given.Password ?? "", given.IdentityToken ?? "", given.RegistryToken ?? "");
    }

    /// <summary>The name and password, where there are any.</summary>
    public AuthenticationHeaderValue? Basic =>
        User.Length == 0 ? null : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}")));
}

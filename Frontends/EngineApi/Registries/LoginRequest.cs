using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>The parameters of <c>docker login</c>.</summary>
internal sealed class LoginRequest
{
    public static JsonMapping<LoginRequest> Mapping { get; } = new JsonMapping<LoginRequest>()
        .Text("username", r => r.User, (r, v) => r.User = v)
        .Text("password", r => r.Password, (r, v) => r.Password = v)
        .Text("identitytoken", r => r.IdentityToken, (r, v) => r.IdentityToken = v)
        .Text("serveraddress", r => r.Server, (r, v) => r.Server = v);

    public string User { get; set; } = "";

    public string Password { get; set; } = "";

    public string IdentityToken { get; set; } = "";

    /// <summary>An address with or without scheme and path; empty for Docker Hub.</summary>
    public string Server { get; set; } = "";

    public RegistryLogin Login => new(User, Password, IdentityToken, "");

    /// <summary>host:port of the registry.</summary>
    public string Host
    {
        get
        {
            var from = Server.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme ? Server[(scheme + 3)..] : Server;
            return from.Split('/')[0] is var host and not ("" or "docker.io" or "index.docker.io") ? host : ImageReference.DockerHubApiHost;
        }
    }
}

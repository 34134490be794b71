using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Resolves image tags to digests for callers outside the Docker API.</summary>
public static class ImageDigests
{
    /// <summary>The digest of an image and the platforms that it runs on.</summary>
    /// <param name="image">Its name with a tag.</param>
    /// <param name="login">As a service carries it; empty for none.</param>
    /// <param name="plainRegistries">Registries, host:port, that may be asked without TLS.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="IOException">The registry does not say.</exception>
    public static async Task<(string Digest, IReadOnlyList<Platform> Platforms)> FindAsync(
        string image, string login, IReadOnlyCollection<string> plainRegistries, CancellationToken cancellationToken)
    {
        try
        {
            var client = new RegistryClient(new RegistryTransport(plainRegistries), TimeProvider.System);
            var facts = await client.InspectAsync(RegistryClient.ParseImage(image), RegistryLogin.Parse(login), cancellationToken);

            // Engines name variants of ARM in ways of their own: docker's client leaves that field out too.
            return (facts.Digest, [.. facts.Platforms.Select(p => new Platform { Architecture = p.Architecture == "arm" ? "" : p.Architecture, Os = p.System })]);
        }
        catch (ApiException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}

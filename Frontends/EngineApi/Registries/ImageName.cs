using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Where an image is: its registry, its repository there, and a tag or digest.</summary>
internal sealed record ImageName(string Host, string Repository, string Reference)
{
    /// <summary>Where Docker Hub's images are.</summary>
    public const string DockerHubServer = "registry-1.docker.io";

    private const string DockerHub = "docker.io";

    /// <summary>Reads <c>[host/]repository[:tag][@digest]</c>; a name without host is one of Docker Hub.</summary>
    /// <exception cref="ApiException">It is none.</exception>
    public static ImageName Parse(string text)
    {
        var (name, digest) = Split(text, '@');
        var slash = name.IndexOf('/');
        var first = slash < 0 ? "" : name[..slash];
        var hasHost = first.Contains('.') || first.Contains(':') || first == "localhost";
        var host = hasHost ? first : DockerHub;
        var (repository, tag) = Split(hasHost ? name[(slash + 1)..] : name, ':');
        if (repository.Length == 0 || repository.Any(char.IsAsciiLetterUpper) || repository.Contains("..", StringComparison.Ordinal))
        {
            throw ApiException.BadRequest("invalid reference format");
        }

        return host == DockerHub
            ? new ImageName(DockerHubServer, repository.Contains('/') ? repository : $"library/{repository}", Or(digest, tag))
            : new ImageName(host, repository, Or(digest, tag));
    }

    private static string Or(string digest, string tag) => digest.Length > 0 ? digest : tag.Length > 0 ? tag : "latest";

    private static (string Before, string After) Split(string text, char mark) =>
        text.IndexOf(mark) is >= 0 and var at ? (text[..at], text[(at + 1)..]) : (text, "");
}

using System.Text.RegularExpressions;

namespace SwarmOrleans.Contracts;

/// <summary>A valid image reference: <c>[host[:port]/]path[:tag][@digest]</c>.</summary>
public sealed partial record ImageReference
{
    /// <summary>The registry of references that name none.</summary>
    public const string DockerHub = "docker.io";

    /// <summary>The host that serves Docker Hub's registry API.</summary>
    public const string DockerHubApiHost = "registry-1.docker.io";

    /// <summary>The tag of references that have neither tag nor digest.</summary>
    public const string DefaultTag = "latest";

    private const string OfficialPrefix = "library/";
    private const int MaxNameLength = 255;
    private const string HostLabel = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
    private const string HostPattern = $@"(?:{HostLabel}(?:\.{HostLabel})*|\[[a-fA-F0-9:]+\])(?::[0-9]+)?";
    private const string PathComponent = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
    private const string TagPattern = "[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127}";
    private const string DigestPattern = "[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}";

    private ImageReference(string name, string? tag, string? digest)
    {
        (Name, Tag, Digest) = (name, tag, digest);
        var (host, path) = name.Split('/', 2) is [var first, var rest] && IsHost(first) ? (first, rest) : (DockerHub, name);
        Registry = host == "index.docker.io" ? DockerHub : host;
        Repository = Registry == DockerHub && !path.Contains('/', StringComparison.Ordinal) ? OfficialPrefix + path : path;
    }

    /// <summary>Host and path as written.</summary>
    public string Name { get; }

    /// <summary>The registry's host, with its port.</summary>
    public string Registry { get; }

    /// <summary>The path within the registry, such as <c>library/redis</c>.</summary>
    public string Repository { get; }

    /// <summary>The tag, if one was written.</summary>
    public string? Tag { get; }

    /// <summary>The digest, if one was written.</summary>
    public string? Digest { get; }

    /// <summary>The host to send registry API requests to.</summary>
    public string ApiHost => Registry == DockerHub ? DockerHubApiHost : Registry;

    /// <summary>The digest or tag that selects the manifest.</summary>
    public string Manifest => Digest ?? Tag ?? DefaultTag;

    /// <summary>True for a digest or a <c>sha256:</c> image ID, whose content cannot change.</summary>
    public bool IsPinned => Digest is not null || (Name == "sha256" && IsImageId(Tag));

    /// <summary>The reference as written, without its digest.</summary>
    public string WithoutDigest => Format(Name, Tag, null);

    /// <summary>The form that Docker's clients store: <c>docker.io/library/redis</c> becomes <c>redis:latest</c>. An image ID is unchanged.</summary>
    public string Familiar => Format(FamiliarName, Tag ?? (Digest is null && !IsImageId(Name) ? DefaultTag : null), Digest);

    private string FamiliarName => Registry != DockerHub ? Name : Repository.Split('/') switch
    {
        ["library", var official] => official,
        [var first, ..] when IsHost(first) => Name,
        _ => Repository,
    };

    /// <summary>Parses a reference; null if it is invalid.</summary>
    public static ImageReference? TryParse(string text)
    {
        var match = Pattern().Match(text);
        string? Part(string name) => match.Groups[name] is { Success: true } group ? group.Value : null;
        return Part("name") is { Length: <= MaxNameLength } found ? new ImageReference(found, Part("tag"), Part("digest")) : null;
    }

    /// <summary>The reference as written.</summary>
    public override string ToString() => Format(Name, Tag, Digest);

    private static string Format(string name, string? tag, string? digest) => name + (tag is null ? "" : $":{tag}") + (digest is null ? "" : $"@{digest}");

    private static bool IsHost(string component) => component == "localhost" || component.Any(c => c is '.' or ':' || char.IsAsciiLetterUpper(c));

    private static bool IsImageId(string? text) => text is { Length: 64 } && text.All(char.IsAsciiHexDigitLower);

    [GeneratedRegex($@"^(?<name>(?:{HostPattern}/)?{PathComponent}(?:/{PathComponent})*)(?::(?<tag>{TagPattern}))?(?:@(?<digest>{DigestPattern}))?\z")]
    private static partial Regex Pattern();
}

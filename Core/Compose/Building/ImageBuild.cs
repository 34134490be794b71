using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Building;

/// <summary>How the image of a Compose service is built.</summary>
/// <param name="Service">The service's key in the file.</param>
/// <param name="Image">The name in the local engine, and in the specs until they are pinned.</param>
/// <param name="Target">The name in the swarm's image store.</param>
/// <param name="Arguments">The arguments of <c>docker build</c>.</param>
internal sealed record ImageBuild(string Service, string Image, SwarmImage Target, IReadOnlyList<string> Arguments)
{
    private const string TagFlag = "--tag=";

    /// <summary>An inline Dockerfile, for standard input.</summary>
    public string? Input { get; init; }

    /// <summary>The variables that build secrets are read from.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>The file names the image, so a registry may have it.</summary>
    public bool IsNamed { get; init; }

    /// <summary>The service's <c>pull_policy</c>.</summary>
    public string? PullPolicy { get; init; }

    /// <summary>The service's <c>platform</c>.</summary>
    public string? Platform { get; init; }

    /// <summary>A directory or a URL.</summary>
    public string Context => Arguments[^1];

    /// <summary>The names that the build gives the image.</summary>
    public IEnumerable<string> Tags => ValuesOf("--tag");

    /// <summary>The builds that its <c>service:</c> contexts lead to, directly or not.</summary>
    public IReadOnlyList<ImageBuild> Bases { get; init; } = [];

    /// <summary>The project's builds whose images it takes from the engine by name, in build order.</summary>
    public IReadOnlyList<ImageBuild> Parents { get; init; } = [];

    public IEnumerable<string> ValuesOf(string flag) => Arguments
        .Where(argument => argument.StartsWith($"{flag}=", StringComparison.Ordinal))
        .Select(argument => argument[(flag.Length + 1)..]);

    /// <summary>The values of a flag that takes NAME=VALUE. The last one of a name counts.</summary>
    public SortedDictionary<string, string> PairsOf(string flag, char separator = '=')
    {
        var pairs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var parts in ValuesOf(flag).Select(value => value.Split(separator, 2)).Where(p => p.Length == 2))
        {
            pairs[parts[0]] = parts[1];
        }

        return pairs;
    }

    /// <summary>Adds flags, also to its bases. The context comes last, and a later build argument wins.</summary>
    public ImageBuild With(IReadOnlyList<string> flags)
    {
        return Extend(this) with { Bases = [.. Bases.Select(Extend)] };

        ImageBuild Extend(ImageBuild build) =>
            build with { Arguments = [.. build.Arguments.SkipLast(1), .. flags, build.Context] };
    }

    /// <summary>Adds the name that <c>--compatibility</c> gives an image that the file does not name.</summary>
    public ImageBuild WithLegacyName(string project)
    {
        var name = $"{project}_{Service}".ToLowerInvariant();
        var isAdded = !IsNamed && ImageReference.TryParse(name) is not null;
        return isAdded ? this with { Arguments = [TagFlag + name, .. Arguments] } : this;
    }

    /// <summary>Whether a pull is tried before a build, as Compose does.</summary>
    public bool TriesPull(bool isLocal, bool isForced) => IsNamed && !isForced && PullPolicy is not ("build" or "never") && (!isLocal || PullPolicy == "always");

    /// <summary>Whether it is built, whatever images there are.</summary>
    public bool MustBuild(bool isForced) => isForced || PullPolicy == "build";
}

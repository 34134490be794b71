using System.Globalization;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>
/// The tag that hands an image over to the agent's clean-up when swarmctl has built it in a node's engine. Unlike a
/// label, it does not change the image, and an image that is built from it does not inherit it.
/// </summary>
public static class BuildTag
{
    /// <summary>The repository of these tags, which is followed by the image's name in the image store.</summary>
    public const string Prefix = "built.swarm.localhost/";

    /// <summary>The repository of the tags of <see cref="OfOrigin"/>.</summary>
    public const string OriginRepository = "origin.swarm.localhost/builds";

    private const string Building = ":building-";

    // A killed client never ends its build.
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromHours(6);

    /// <summary>The tag that keeps a stage's newest image while its build runs.</summary>
    public static string OfStage(string storeName, DateTimeOffset start, int stage) =>
        FormattableString.Invariant($"{Prefix}{storeName}{Building}{start.ToUnixTimeSeconds()}-{stage}");

    /// <summary>Matches the tags of the stages of all unfinished builds of an image.</summary>
    public static string StagePattern(string storeName) => $"{Prefix}{storeName}{Building}*";

    /// <summary>Whether it is the tag of a stage whose build may still be running.</summary>
    public static bool IsBuilding(string tag, DateTimeOffset now) => tag.Split(Building) is [_, var suffix]
        && long.TryParse(suffix.Split('-')[0], CultureInfo.InvariantCulture, out var start)
        && start > (now - BuildTimeout).ToUnixTimeSeconds();

    /// <summary>The tag that hands over the image, but none of its names.</summary>
    public static string Of(string storeName, string imageId) =>
        $"{Prefix}{storeName}:{ImageManifest.Abbreviate(imageId)}";

    /// <summary>The tag that also hands over one of the image's names.</summary>
    public static string Of(string storeName, string imageId, string localName) =>
        $"{Of(storeName, imageId)}-{HashOf(localName)}";

    /// <summary>The tag of the empty image that records the origin of the build with that name.</summary>
    public static string OfOrigin(string localName) => $"{OriginRepository}:{HashOf(localName)}";

    /// <summary>The name in the image store; null if this is another tag.</summary>
    public static string? StoreNameOf(string tag) =>
        tag.StartsWith(Prefix, StringComparison.Ordinal) ? ImageReference.TryParse(tag)?.Repository : null;

    private static string HashOf(string localName)
    {
        var name = ImageReference.TryParse(localName)?.Familiar ?? localName;
        return ImageManifest.Abbreviate(ImageManifest.DigestOf(Encoding.UTF8.GetBytes(name)));
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>How the Git commits of releases and images are shown. Pure.</summary>
public static class CommitTexts
{
    private const int Length = 12;

    /// <summary>The release's commit, and the images that were not built from it.</summary>
    public static string Of(Release release)
    {
        var prefix = $"{release.Stack}_";
        var others = release.ImageCommits.Where(image => image.Value != release.GitCommit)
            .OrderBy(image => image.Key, StringComparer.Ordinal)
            .GroupBy(image => image.Value, image => KeyOf(image.Key))
            .Select(services => $"{string.Join(", ", services)} built from {Origin(services.Key)}")
            .ToList();

        // The checkout's commit would pass for that of the images.
        var isUnknown = release.ImageCommits.Count > 0 && release.ImageCommits.Values.All(built => built is "");
        var commit = isUnknown ? "" : Abbreviate(release.GitCommit);
        return others.Count == 0 ? commit : $"{commit} ({string.Join("; ", others)})".TrimStart();

        string KeyOf(string name) => name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : name;
    }

    /// <summary>The same as the end of a sentence about the release.</summary>
    public static string ClauseOf(Release release) => Of(release) switch
    {
        "" => "",
        ['(', ..] images => $" {images}",
        [.., ')'] both => $", from commit {both}",
        _ => $", from commit {release.GitCommit}",
    };

    /// <summary>The commit of an image, which may be empty.</summary>
    public static string Origin(string commit) => commit is "" ? "an unknown commit" : Abbreviate(commit);

    /// <summary>The start of the hash, and whatever follows the hash.</summary>
    public static string Abbreviate(string commit)
    {
        var digits = commit.TakeWhile(char.IsAsciiHexDigit).Count();
        return digits > Length ? commit[..Length] + commit[digits..] : commit;
    }
}

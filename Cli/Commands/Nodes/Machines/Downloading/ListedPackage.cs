using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>A Debian package in a release's checksum file.</summary>
internal sealed partial record ListedPackage(string Name, string Architecture, string Digest)
{
    /// <summary>Reads the output of sha256sum. No name that it returns has a directory.</summary>
    public static List<ListedPackage> Parse(string checksums)
    {
        var packages = new List<ListedPackage>();
        foreach (var line in checksums.Split(['\r', '\n'], StringSplitOptions.TrimEntries))
        {
            if (Line().Match(line) is { Success: true, Groups: var parts })
            {
                packages.Add(new ListedPackage(parts["name"].Value, parts["arch"].Value, parts["digest"].Value));
            }
        }

        return [.. packages.Distinct()];
    }

    [GeneratedRegex(
        @"^(?<digest>[0-9a-f]{64})\s+\*?(\./)?(?<name>swarmorleans_[0-9a-z.+~-]{1,100}_(?<arch>[0-9a-z]{1,20})\.deb)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Line();
}

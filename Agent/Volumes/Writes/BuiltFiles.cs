using System.Text.RegularExpressions;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// The files of a bound directory that are no data: a site's build, a web server's settings, and logs (VOL-30).
/// </summary>
internal static partial class BuiltFiles
{
    /// <summary>A test for paths below a directory.</summary>
    public static Func<string, bool> In(string directory)
    {
        // Elsewhere, these directories may have uploads.
        var isSite = File.Exists(Path.Join(directory, "index.html"));
        return path => Anywhere().IsMatch(path) || (isSite && InSite().IsMatch(path));
    }

    public static bool MayBeOfSite(string path) => InSite().IsMatch(path);

    [GeneratedRegex(@"\.(html|css|m?js|map|woff2?|ttf|eot|conf)$|[^0-9/][0-9]*\.log$", RegexOptions.NonBacktracking)]
    private static partial Regex Anywhere();

    [GeneratedRegex(
        @"^(assets|static|_next|_astro)/|^(favicon[^/]*|robots\.txt|[^/]*manifest[^/]*|[^/]*\.(svg|ico|xml))$",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex InSite();
}

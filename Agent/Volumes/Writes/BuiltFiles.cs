using System.Text.RegularExpressions;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The files of a bound directory that are no data: a site's build, and logs (VOL-30).</summary>
internal static partial class BuiltFiles
{
    private static readonly string[] AssetDirectories = ["assets", "static", "_next", "_astro", "js", "css"];

    /// <summary>A test for the paths below a directory.</summary>
    public static Func<string, bool> In(string directory)
    {
        // An index.html alone may only hide the listing of a directory with uploads.
        var isSite = File.Exists(Path.Join(directory, "index.html"))
            && AssetDirectories.Any(name => Directory.Exists(Path.Join(directory, name)));
        return path => Anywhere().IsMatch(path) || (isSite && InSite().IsMatch(path) && !Uploaded().IsMatch(path));
    }

    // The journals of LevelDB and Kafka end with .log too, but their names are numbers.
    [GeneratedRegex(@"\.(html|css|m?js|map|woff2?|ttf|eot)$|[^0-9/][0-9]*\.log$")]
    private static partial Regex Anywhere();

    [GeneratedRegex(@"\.(png|jpe?g|gif|webp|avif|svg|ico|json|txt|xml|webmanifest|wasm|gz|br)$")]
    private static partial Regex InSite();

    [GeneratedRegex("^(uploads?|media|data|files|storage|content)/")]
    private static partial Regex Uploaded();
}

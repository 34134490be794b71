namespace SwarmOrleans.Compose.Shipping;

/// <summary>
/// Spells paths of the client's machine with forward slashes, so that a project has the same names from every system.
/// </summary>
internal static class ProjectPaths
{
    /// <summary>On Linux and macOS a backslash is part of a name, and stays.</summary>
    public static string WithSlashes(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Splits SOURCE:TARGET:MODE. With drives, <c>C:\data:/data</c> has two parts.</summary>
    public static string[] SplitMount(string text, bool hasDrives)
    {
        var parts = text.Split(':');
        if (hasDrives && parts is [[var drive], ['\\' or '/', ..], ['/', ..], ..] && char.IsAsciiLetter(drive))
        {
            return [$"{drive}:{parts[1]}", .. parts[2..]];
        }

        return parts;
    }

    /// <summary>The name of a source: <c>.</c>, <c>./data/db</c> or <c>../shared</c>.</summary>
    /// <param name="relative">Its path relative to the project directory.</param>
    /// <param name="separator">The directory separator in that path.</param>
    public static string NameOf(string relative, char separator)
    {
        var path = relative.Replace(separator, '/');
        var startsWithDots = path is "." or ".." || path.StartsWith("../", StringComparison.Ordinal);
        return startsWithDots ? path : $"./{path}";
    }

    /// <summary>Resolves <c>.</c>, <c>..</c> and repeated slashes in an absolute path of a container.</summary>
    public static string CleanTarget(string target)
    {
        var parts = new Stack<string>();
        foreach (var part in target.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == "..")
            {
                parts.TryPop(out _);
            }
            else if (part != ".")
            {
                parts.Push(part);
            }
        }

        return "/" + string.Join('/', parts.Reverse());
    }
}

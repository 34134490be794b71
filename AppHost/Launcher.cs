namespace SwarmOrleans.AppHost;

/// <summary>The parent <c>dotnet run</c> process. This process exits with it.</summary>
internal static class Launcher
{
    /// <summary>Its process id; null when something else started this process.</summary>
    public static string? Id { get; } = Find();

    private static string? Find()
    {
        // After the name, which may have spaces and is in parentheses, come the state and the parent.
        var stat = File.ReadAllText("/proc/self/stat");
        var parent = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1];
        try
        {
            var words = File.ReadAllText($"/proc/{parent}/cmdline").Split('\0');
            return Path.GetFileName(words[0]) == "dotnet" && words.Contains("run") ? parent : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}

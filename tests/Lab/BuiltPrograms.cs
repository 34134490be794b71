namespace SwarmOrleans.Lab;

/// <summary>The programs under test, built in the same configuration as the running one.</summary>
public static class BuiltPrograms
{
    /// <summary>TEST_SWARMD names another build, such as the package's.</summary>
    public static string Swarmd { get; } = NamedBy("TEST_SWARMD") ?? Find("Node", "swarmd");

    /// <summary>TEST_SWARMCTL names another build, such as the package's native one.</summary>
    public static string Swarmctl { get; } = NamedBy("TEST_SWARMCTL") ?? Find("Cli", "swarmctl");

    /// <summary>The tree that they were built from.</summary>
    public static string Repository { get; } = Path.GetFullPath("../../../..", AppContext.BaseDirectory);

    /// <summary>The path of a project's program.</summary>
    public static string Find(string project, string name)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        return Path.Combine(own.Parent!.Parent!.FullName, project, own.Name, name);
    }

    /// <summary>The client that was packaged with a daemon; this build's if there is none.</summary>
    public static string SwarmctlOf(string swarmd)
    {
        var packaged = Path.Combine(Path.GetDirectoryName(swarmd)!, "swarmctl");
        return File.Exists(packaged) ? packaged : Swarmctl;
    }

    private static string? NamedBy(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } path ? Path.GetFullPath(path) : null;
}

namespace SwarmOrleans.Daemon.Installation;

/// <summary>Finds systemd's client. Given only a name, .NET would first try a file in the working directory.</summary>
internal static class Systemctl
{
    /// <summary>Its path; null if it is not on the PATH.</summary>
    public static string? Find()
    {
        var directories = Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin";
        return directories.Split(':')
            .Where(Path.IsPathRooted)
            .Select(directory => Path.Combine(directory, "systemctl"))
            .FirstOrDefault(File.Exists);
    }
}

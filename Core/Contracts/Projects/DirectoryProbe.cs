namespace SwarmOrleans.Contracts;

/// <summary>Decides whether a client and a node see the same directory.</summary>
public static class DirectoryProbe
{
    /// <summary>The node stream protocol.</summary>
    public const string Protocol = "project-directory";

    /// <summary>Empty if the directory does not exist.</summary>
    public static string IdentityOf(string path) =>
        OperatingSystem.IsLinux() && FileStatus.Of(path) is { } status ? $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}/{status.Device}/{status.Inode}" : "";

    /// <param name="request">The client's directory.</param>
    /// <param name="root">The prefix under which this process sees the host's files; empty outside a container.</param>
    public static DirectoryReport Check(LocateDirectoryRequest request, string root)
    {
        ArgumentNullException.ThrowIfNull(request);
        return new DirectoryReport
        {
            HasDirectory = request.Identity.Length > 0 && IdentityOf(root + request.Path) == request.Identity,
            DataPaths = { request.DataPaths.Where(p => HasData(root + p)) },
        };
    }

    private static bool HasData(string path)
    {
        try
        {
            return Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any();
        }
        catch (UnauthorizedAccessException)
        {
            // Databases close their directories to other users.
            return true;
        }
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Platform;

/// <summary>File operations that differ between Linux, macOS and Windows.</summary>
internal static class LocalFiles
{
    /// <summary>Creates an unbuffered file with mode 0600. On Windows it inherits its directory's ACL.</summary>
    public static FileStream CreatePrivate(string path, FileMode mode = FileMode.Create)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }

    /// <summary>The permissions; 0755 on Windows, as in Docker.</summary>
    public static UnixFileMode ModeOf(string path) => OperatingSystem.IsWindows() ? (UnixFileMode)0b111_101_101 : File.GetUnixFileMode(path);

    public static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, mode);
        }
    }

    /// <summary>Null for a missing file. Outside Linux, the owner is root and every file counts as regular.</summary>
    public static (bool IsDirectory, bool IsRegular, uint User, uint Group)? StatusOf(string path) => OperatingSystem.IsLinux()
        ? FileStatus.Of(path) is { } status ? (status.IsDirectory, status.IsRegular, status.User, status.Group) : null
        : Path.Exists(path) ? (Directory.Exists(path), File.Exists(path), 0u, 0u) : null;
}

namespace SwarmOrleans.Agent.Linux;

/// <summary>Reads the mount table. Device numbers would not show a bind mount within one file system.</summary>
internal static class MountPoints
{
    private const int DeviceField = 2;
    private const int RootField = 3;
    private const int MountPointField = 4;

    /// <summary>The mount points at a path and below it.</summary>
    public static List<string> Within(string path) => Within(path, File.ReadLines("/proc/self/mountinfo"));

    public static List<string> Within(string path, IEnumerable<string> mountInfo) =>
    [
        .. mountInfo
            .Select(line => Unescape(line.Split(' ')[MountPointField]))
            .Where(point => $"{point}/".StartsWith($"{path}/", StringComparison.Ordinal))
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Where a path without symbolic links leads; null if the table has no mount above it.</summary>
    public static MountedPath? Locate(string path, IEnumerable<string> mountInfo)
    {
        MountedPath? found = null;
        foreach (var fields in mountInfo.Select(line => line.Split(' ')))
        {
            var point = Unescape(fields[MountPointField]).TrimEnd('/');
            var isAbove = $"{path}/".StartsWith($"{point}/", StringComparison.Ordinal);
            if (isAbove && point.Length >= (found?.MountPoint.Length ?? 0))
            {
                var root = Unescape(fields[RootField]).TrimEnd('/');
                found = new MountedPath(point, fields[DeviceField], root + path[point.Length..].TrimEnd('/'))
                {
                    Type = fields.SkipWhile(field => field != "-").ElementAtOrDefault(1) ?? "",
                };
            }
        }

        return found;
    }

    private static string Unescape(string field) => field
        .Replace(@"\040", " ", StringComparison.Ordinal)
        .Replace(@"\011", "\t", StringComparison.Ordinal)
        .Replace(@"\012", "\n", StringComparison.Ordinal)
        .Replace(@"\134", @"\", StringComparison.Ordinal);
}

/// <summary>A path as its file system knows it.</summary>
/// <param name="MountPoint">The mount that it is in, without a trailing slash.</param>
/// <param name="Device">The file system's device numbers.</param>
/// <param name="Path">From the file system's root. That of a deleted mount source ends with <c>//deleted</c>.</param>
internal sealed record MountedPath(string MountPoint, string Device, string Path)
{
    /// <summary>The type of the file system, such as ext4.</summary>
    public string Type { get; init; } = "";
}

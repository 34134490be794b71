using System.Formats.Tar;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Commands.Exec;

/// <summary>Extracts a task's archive, which is untrusted: nothing is written outside the destination or through a symbolic link, and setuid bits are dropped.</summary>
internal static class TarExtractor
{
    private const UnixFileMode Permissions = (UnixFileMode)0b111_111_111;
    private const UnixFileMode OwnerAll = (UnixFileMode)0b111_000_000;

    /// <summary>The archive's top-level entry becomes <paramref name="root"/>, whatever its name.</summary>
    /// <exception cref="IOException">An entry is unsafe or cannot be written.</exception>
    public static async Task ExtractAsync(Stream archive, string root, bool mustBeDirectory, CancellationToken cancellationToken)
    {
        await using var tar = new TarReader(archive, leaveOpen: true);
        var (directories, files, special) = (new HashSet<string>(StringComparer.Ordinal), new HashSet<string>(StringComparer.Ordinal), new List<string>());
        var rootExisted = Directory.Exists(root);
        while (await tar.GetNextEntryAsync(cancellationToken: cancellationToken) is { } entry)
        {
            // Each parent was checked when its own entry came, and a directory is never replaced.
            var path = PathOf(root, entry.Name);
            if (path == root ? mustBeDirectory && entry.EntryType != TarEntryType.Directory : !directories.Contains(Path.GetDirectoryName(path)!))
            {
                throw new IOException($"{(path == root ? root : Path.GetDirectoryName(path))} is not a directory");
            }

            switch (entry.EntryType)
            {
                case TarEntryType.Directory:
                    CreateDirectory(path, entry.Mode, mayBeLink: path == root && rootExisted);
                    directories.Add(path);
                    break;
                case TarEntryType.RegularFile or TarEntryType.V7RegularFile:
                    await WriteFileAsync(path, entry, cancellationToken);
                    files.Add(path);
                    break;
                case TarEntryType.SymbolicLink:
                    File.CreateSymbolicLink(Vacate(path, keepsDirectoryLink: path == root), entry.LinkName);
                    break;
                case TarEntryType.HardLink when PathOf(root, entry.LinkName) is var original && original != path && files.Contains(original) && new FileInfo(original).LinkTarget is null:
                    File.Copy(original, Vacate(path, keepsDirectoryLink: path == root));
                    break;
                default:
                    special.Add(entry.Name);
                    break;
            }
        }

        if (special.Count > 0)
        {
            throw new IOException($"skipped {special.Count} devices, pipes or invalid links, such as {special[0]}; to get everything as a tar archive, copy to -");
        }
    }

    private static string PathOf(string root, string name) =>
        name.TrimEnd('/').Split('/')[1..] is var parts && parts.Any(p => p is "" or "." or ".." || p.AsSpan().ContainsAny(Path.GetInvalidFileNameChars()))
            ? throw new IOException($"the archive has an unsafe path: {name}")
            : Path.Join([root, .. parts]);

    private static void CreateDirectory(string path, UnixFileMode mode, bool mayBeLink)
    {
        if (!mayBeLink && new FileInfo(path).LinkTarget is not null)
        {
            throw new IOException($"{path} is a symbolic link, and the source is a directory");
        }

        if (!Directory.Exists(path))
        {
            LocalFiles.SetMode(Directory.CreateDirectory(path).FullName, (mode & Permissions) | OwnerAll);
        }
    }

    // An existing file keeps its content unless the new one arrives whole.
    private static async Task WriteFileAsync(string path, TarEntry entry, CancellationToken cancellationToken)
    {
        if (LocalFiles.StatusOf(path) is { IsRegular: false } || !Directory.Exists(Path.GetDirectoryName(path)))
        {
            throw new IOException(Path.Exists(path) ? $"{path} is not a regular file" : $"{Path.GetDirectoryName(path)} is not a directory");
        }

        var partial = Path.Join(Path.GetDirectoryName(path), $".swarmctl-{Environment.ProcessId}.partial");
        try
        {
            await using (var file = LocalFiles.CreatePrivate(partial, FileMode.CreateNew))
            {
                await (entry.DataStream ?? Stream.Null).CopyToAsync(file, cancellationToken);
                File.SetLastWriteTimeUtc(file.SafeFileHandle, file.Length == entry.Length ? entry.ModificationTime.UtcDateTime : throw new IOException("the archive is truncated"));
            }

            LocalFiles.SetMode(partial, entry.Mode & Permissions);
            File.Move(partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private static string Vacate(string path, bool keepsDirectoryLink)
    {
        File.Delete(Directory.Exists(path) && (keepsDirectoryLink || new FileInfo(path).LinkTarget is null) ? throw new IOException($"{path} is a directory") : path);
        return path;
    }
}

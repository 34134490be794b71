using System.Formats.Tar;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Commands.Exec;

/// <summary>Writes a file or a tree as a tar archive owned by root. Symbolic links are not followed.</summary>
internal static class TarPacker
{
    /// <summary>Packs <paramref name="path"/> under <paramref name="name"/>; with an empty name, only a directory's content.</summary>
    public static async Task PackAsync(string path, string name, Stream output, CancellationToken cancellationToken)
    {
        // Not disposed after an error: the end-of-archive marker would make a partial archive look complete.
        var tar = new TarWriter(output, leaveOpen: true);
        await AddAsync(tar, path, name, cancellationToken);
        await tar.DisposeAsync();

        // TarWriter omits that marker for an empty archive.
        await output.WriteAsync(new byte[1024], cancellationToken);
    }

    private static async Task AddAsync(TarWriter tar, string path, string name, CancellationToken cancellationToken)
    {
        if (name.Length > 0)
        {
            var entry = new FileInfo(path).LinkTarget is { } target ? new GnuTarEntry(TarEntryType.SymbolicLink, name) { LinkName = target } : LocalFiles.StatusOf(path) switch
            {
                { IsDirectory: true } => new GnuTarEntry(TarEntryType.Directory, name) { Mode = LocalFiles.ModeOf(path) },
                { IsRegular: true } or null => new GnuTarEntry(TarEntryType.RegularFile, name) { Mode = LocalFiles.ModeOf(path), DataStream = File.OpenRead(path) },
                _ => throw new IOException($"{path} is a socket, pipe or device"),
            };
            await using var content = entry.DataStream;
            entry.ModificationTime = File.GetLastWriteTimeUtc(path);
            await tar.WriteEntryAsync(entry, cancellationToken);
            if (entry.EntryType != TarEntryType.Directory)
            {
                return;
            }
        }

        foreach (var child in Directory.GetFileSystemEntries(path).Order(StringComparer.Ordinal))
        {
            await AddAsync(tar, child, $"{name}/{Path.GetFileName(child)}".TrimStart('/'), cancellationToken);
        }
    }
}

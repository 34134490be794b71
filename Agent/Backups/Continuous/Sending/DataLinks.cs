using System.Formats.Tar;
using System.IO.Enumeration;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The symbolic links of a data directory, which pg_basebackup skips, and a server may need.</summary>
internal static class DataLinks
{
    private const int MaxLinks = 1000;

    private static readonly string[] DataFolders =
        ["base", "global", "pg_commit_ts", "pg_logical", "pg_multixact", "pg_tblspc", "pg_twophase", "pg_xact"];

    /// <summary>Tar entries without the end of an archive, so that the base backup can follow them.</summary>
    /// <exception cref="BackupException">The base backup would lack the data behind a link.</exception>
    public static byte[] Pack(string volume, string dataPath)
    {
        var data = Path.TrimEndingDirectorySeparator(Path.Join(VolumeFiles.RealPath(volume) ?? volume, dataPath));
        if (VolumeFiles.RealPath(data) != data)
        {
            throw new BackupException("the data directory has moved", isTransient: true);
        }

        var links = LinksIn(data).Take(MaxLinks + 1).Order(StringComparer.Ordinal).ToList();
        if (links.Count > MaxLinks)
        {
            throw new BackupException($"the data directory has more than {MaxLinks} symbolic links");
        }

        using var archive = new MemoryStream();
        using var writer = new TarWriter(archive, TarEntryFormat.Gnu);
        foreach (var link in links)
        {
            var name = Path.GetRelativePath(data, link);
            if (DataFolders.Contains(name.Split('/')[0]) && Path.GetFileName(name) != "pgsql_tmp")
            {
                throw new BackupException($"{name} is a symbolic link, and pg_basebackup would omit its data");
            }

            if (new FileInfo(link).LinkTarget is { } target)
            {
                writer.WriteEntry(new GnuTarEntry(TarEntryType.SymbolicLink, name) { LinkName = target });
            }
        }

        return archive.ToArray();
    }

    private static FileSystemEnumerable<string> LinksIn(string directory)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        return new FileSystemEnumerable<string>(directory, (ref entry) => entry.ToFullPath(), options)
        {
            ShouldIncludePredicate = IsLink,
            ShouldRecursePredicate = (ref entry) => !IsLink(ref entry),
        };

        static bool IsLink(ref FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
    }
}

using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Agent.OffsiteBackups.Mirroring;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.OffsiteBackups.Binds;

/// <summary>Prepares the backup of a bind mount's source.</summary>
internal static class BindUpload
{
    private const int LineageLength = 24;
    private const int MaxReportedMounts = 10;

    private static ReadOnlySpan<byte> LineageAttribute => "user.swarmorleans.lineage\0"u8;

    /// <summary>
    /// Lets the directory that a dump is loaded into continue the dump's lineage, where that is possible.
    /// </summary>
    public static void SetLineage(string path, string lineage)
    {
        using var directory = Entry.OpenRoot(path);
        var value = Encoding.ASCII.GetBytes(lineage);
        _ = Syscalls.SetAttribute(directory.Path, LineageAttribute, value, value.Length, 0);
    }

    /// <summary>Adds what identifies a directory, if a backup has given it a lineage.</summary>
    public static void AddLineage(ObservedSource source, string path)
    {
        using var directory = Entry.OpenRoot(path);
        if (StoredLineageOf(directory) is { } lineage)
        {
            source.Lineage = lineage;
            source.Inode = directory.Status.Inode;
        }
    }

    /// <summary>Checks the source, and gives the snapshot and the result its lineage.</summary>
    /// <returns>The absolute paths below it that the snapshot leaves out.</returns>
    public static List<string> Prepare(BindSite site, BackupItem item, BackupReply.Types.Item result)
    {
        LocalVolumes.MountedSource.Require(item);
        using var source = site.Find() ?? throw BindSite.Missing(item.Volume);
        var isDirectory = source.Status.Kind == FileKind.Directory;
        if (item.Snapshot.Mode == BackupMode.Command && !isDirectory)
        {
            throw new BackupException($"a dump stands for a directory, and {item.Volume} is a file");
        }

        if (item.Snapshot.Mode == BackupMode.Command)
        {
            item.Snapshot.Ownership = DirectoryOwnership.Of(source.Status);
        }

        if (isDirectory && !item.Bind.IsReadOnly)
        {
            result.Lineage = LineageOf(source);
        }
        else if (!site.HasData(item.Bind))
        {
            // The engine creates an empty directory for a source that was deleted.
            result.Lineage = "empty";
        }

        item.Snapshot.Lineage = result.Lineage;
        var others = item.Bind.ExcludedPaths;
        var mounts = MountPoints.Within(item.Volume).FindAll(point => point != item.Volume
            && !others.Any(other => $"{point}/".StartsWith($"{other}/", StringComparison.Ordinal)));
        var reported = item.Bind.IsReadOnly ? mounts : MountPoints.Within(item.Volume);
        result.SkippedMounts.AddRange(reported.Take(MaxReportedMounts));
        return [.. mounts, .. others, .. others.Select(BindSite.SidePathOf)];
    }

    // An attribute is restored with the directory, and is gone from one that was deleted and created again.
    private static string? StoredLineageOf(Entry directory)
    {
        var value = new byte[LineageLength];
        var length = Syscalls.GetAttribute(directory.Path, LineageAttribute, value, value.Length);
        if (length == LineageLength && value.All(letter => char.IsAsciiHexDigitLower((char)letter)))
        {
            return Encoding.ASCII.GetString(value);
        }

        return null;
    }

    private static string LineageOf(Entry directory)
    {
        if (StoredLineageOf(directory) is { } stored)
        {
            return stored;
        }

        var lineage = RandomNumberGenerator.GetHexString(LineageLength, lowercase: true);
        var value = Encoding.ASCII.GetBytes(lineage);
        return Syscalls.SetAttribute(directory.Path, LineageAttribute, value, value.Length, 0) == 0 ? lineage : "";
    }
}

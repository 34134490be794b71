using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Prepares the backup of a bind mount's source.</summary>
internal static class BindUpload
{
    private const int MaxReportedMounts = 10;

    /// <summary>Checks the source, and gives the snapshot and the result its lineage.</summary>
    /// <returns>The absolute paths below it that the snapshot leaves out.</returns>
    public static List<string> Prepare(BindSite site, BackupItem item, BackupReply.Types.Item result)
    {
        MountedSource.Require(item);
        using var source = site.Find() ?? throw BindSite.Missing(item.Volume);
        var isDirectory = source.Status.Kind == FileKind.Directory;
        if (item.Snapshot.Mode == BackupMode.Command && !isDirectory)
        {
            throw new BackupException($"a dump stands for a directory, and {item.Volume} is a file");
        }

        if (item.Snapshot.Mode is BackupMode.Command or BackupMode.Base)
        {
            item.Snapshot.Ownership = DirectoryOwnership.Of(source.Status);
        }

        if (isDirectory && !item.Bind.IsReadOnly)
        {
            result.Lineage = BindLineage.Of(source);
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
}

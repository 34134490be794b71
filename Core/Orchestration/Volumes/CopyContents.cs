using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>What a node's last report says of the content of a volume or bind path (VOL-30). Pure.</summary>
internal static class CopyContents
{
    /// <summary>Whether the copy has data, or should have.</summary>
    public static bool HoldsData(this VolumeCopy copy)
    {
        if (copy.Mark == VolumeCopy.Types.Mark.Stale)
        {
            return false;
        }

        if (copy.Source is not { } source)
        {
            return !copy.IsUnwritten;
        }

        if (copy.IsReplaced() || VolumeSources.IsUnmounted(source, copy.ExpectedMountPoint))
        {
            return true;
        }

        // Most single files are settings that lack ":ro".
        return source.IsFile
            ? copy.ExpectedSource?.IsWritten != false
            : !source.IsEmpty && source.LastChange != DataMounts.OnlyBuiltFiles;
    }

    /// <summary>Whether a task's first write to the copy is still to come.</summary>
    public static bool AwaitsWrite(this VolumeCopy copy) =>
        copy.Source is null ? copy.IsUnwritten : copy.Source.IsEmpty || copy.ExpectedSource is { IsWritten: false };

    /// <summary>Whether the directory that had a service's data is gone, or another one is at its path.</summary>
    public static bool IsReplaced(this VolumeCopy copy)
    {
        if (copy is not { ExpectedSource: { IsFile: false } expected, Source: { } source } || expected.Matches(source))
        {
            return false;
        }

        // A build or a checkout may replace files that the service has only read.
        var lacksData = expected.IsWritten || (expected.HasFiles && source.IsEmpty);
        return lacksData && expected.BootId == source.BootId;
    }

    public static bool Matches(this ExpectedSource expected, ObservedSource source) =>
        !source.IsMissing && (expected.Lineage.Length == 0 || expected.Lineage == source.Lineage);
}

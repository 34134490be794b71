using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Disks;

/// <summary>An operation would write into its reserve.</summary>
/// <param name="use">The operation.</param>
/// <param name="usage">The disk.</param>
/// <param name="bytes">What the operation has asked for.</param>
/// <param name="claimed">What other operations have yet to write.</param>
public sealed class DiskFullException(DiskUse use, FileSystemUsage usage, long bytes, long claimed)
    : Exception(Describe(use, usage, bytes, claimed))
{
    /// <summary>It would fit without the other operations.</summary>
    public bool IsContended { get; } = bytes <= DiskLimits.AvailableFor(use, usage);

    /// <summary>Whether an error means a lack of space or inodes. Engines and restic report it only as text.</summary>
    public static bool IsCauseOf(Exception error) => error is DiskFullException
        || DiskErrors.IsFull(error)
        || error.Message.Contains("no space left on device", StringComparison.OrdinalIgnoreCase);

    private static string Describe(DiskUse use, FileSystemUsage usage, long bytes, long claimed)
    {
        var reserve = ByteSize.Format(DiskLimits.ReserveOf(use, usage.TotalBytes));
        var free = $"{ByteSize.Format(usage.FreeBytes)} of {ByteSize.Format(usage.TotalBytes)} are free";
        if (claimed > 0)
        {
            free += $", of which other operations need {ByteSize.Format(claimed)}";
        }

        var needs = bytes > 0 ? $"needs {ByteSize.Format(bytes)} more, and " : "";
        return use == DiskUse.ImageStore
            ? $"the manager's disk is too full: the image {needs}{reserve} are reserved for the Raft log; {free}"
            : $"not enough disk space: a copy of the volume {needs}must leave {reserve} free; {free}";
    }
}

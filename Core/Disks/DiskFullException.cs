using SwarmOrleans.Contracts;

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
        var reserve = Size(DiskLimits.ReserveOf(use, usage.TotalBytes));
        var free = $"{Size(usage.FreeBytes)} of {Size(usage.TotalBytes)} are free";
        if (claimed > 0)
        {
            free += $", of which other operations need {Size(claimed)}";
        }

        var needs = bytes > 0 ? $"needs {Size(bytes)} more, and " : "";
        return use == DiskUse.ImageStore
            ? $"the manager's disk is too full: the image {needs}{reserve} are reserved for the Raft log; {free}"
            : $"not enough disk space: a copy of the volume {needs}must leave {reserve} free; {free}";
    }

    private static string Size(long bytes) =>
        FormattableString.Invariant($"{Math.Ceiling(bytes * 10.0 / (1 << 20)) / 10:0.#} MiB");
}

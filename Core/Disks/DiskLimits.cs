namespace SwarmOrleans.Disks;

/// <summary>What an operation writes to a disk for.</summary>
public enum DiskUse
{
    /// <summary>A temporary copy of a volume, for a backup or its verification.</summary>
    Staging,

    /// <summary>Layers in a manager's image store, which shares its disk with the Raft log.</summary>
    ImageStore,

    /// <summary>A volume from an off-site backup.</summary>
    Restore,

    /// <summary>A volume from another node, or from an archive.</summary>
    Move,

    /// <summary>An image for the engine.</summary>
    Pull,

    /// <summary>Staging of a volume that is small for its disk. The budget chooses it.</summary>
    SmallStaging,

    /// <summary>The WAL that a node receives. It may share its disk with the Raft log.</summary>
    Spool,
}

/// <summary>Every threshold for disk space and inodes. Pure.</summary>
public static class DiskLimits
{
    /// <summary>The share of a disk that staging leaves free.</summary>
    public const int StagingPercent = 15;

    /// <summary>The usage, in percent, above which a node removes unused images.</summary>
    public const int DefaultCleanupThreshold = 100 - StagingPercent;

    /// <summary>The threshold that turns a node's clean-up off.</summary>
    public const int NoCleanup = 100;

    /// <summary>A clean-up ends this many points below its threshold.</summary>
    public const int CleanupHysteresis = 5;

    /// <summary>What a move leaves for the engine and swarmd.</summary>
    public const long MoveReserve = 16 * MiB;

    private const int SmallStagingPercent = 3;
    private const long MiB = 1 << 20;
    private const long GiB = 1 << 30;

    /// <summary>The bytes that an operation must leave free. One that matters more has the smaller reserve.</summary>
    public static long ReserveOf(DiskUse use, long totalBytes) => use switch
    {
        DiskUse.Staging => totalBytes / 100 * StagingPercent,
        DiskUse.SmallStaging => totalBytes / 100 * SmallStagingPercent,
        DiskUse.ImageStore or DiskUse.Spool => Math.Clamp(totalBytes / 10, 256 * MiB, 5 * GiB),
        DiskUse.Restore => totalBytes / 100,
        DiskUse.Move => MoveReserve,
        _ => 0,
    };

    /// <summary>Backups matter most on a full disk, so a copy of at most 1% of it has a smaller reserve.</summary>
    public static DiskUse UseFor(DiskUse use, long bytes, FileSystemUsage usage)
    {
        var isSmall = use == DiskUse.Staging && bytes > 0 && bytes <= usage.TotalBytes / 100;
        var isTight = AvailableFor(DiskUse.Staging, usage) < usage.TotalBytes / 50;
        return isSmall && isTight ? DiskUse.SmallStaging : use;
    }

    /// <summary>The bytes that an operation may write, if it is the only one.</summary>
    public static long AvailableFor(DiskUse use, FileSystemUsage usage) =>
        usage.FreeBytes - ReserveOf(use, usage.TotalBytes);

    /// <summary>Whether the size is only an upper bound: files may be sparse, and an engine may have layers.</summary>
    public static bool IsEstimated(DiskUse use) => use is DiskUse.Restore or DiskUse.Pull;

    /// <summary>Whether it is refused at its start if it does not fit. Managers check a move earlier.</summary>
    public static bool IsCheckedAtStart(DiskUse use) =>
        use is DiskUse.Staging or DiskUse.SmallStaging or DiskUse.ImageStore;

    /// <summary>A node has disk pressure with fewer free bytes.</summary>
    public static long PressureBytes(long totalBytes) => Math.Min(totalBytes / 10, 50 * GiB);

    /// <summary>A node has inode pressure with fewer free inodes.</summary>
    public static long PressureInodes(long totalInodes) => Math.Min(totalInodes / 20, 1_000_000);

    /// <summary>The image store keeps unused images only while this much is free, so they cause no pressure.</summary>
    public static long RetentionBytes(long totalBytes) => PressureBytes(totalBytes) * 3 / 2;

    /// <summary>What to free so that an operation can write, with a margin for tasks that write meanwhile.</summary>
    public static DiskShortage ShortageOf(DiskUse use, FileSystemUsage usage, long bytes)
    {
        var margin = Math.Clamp(usage.TotalBytes / 50, 32 * MiB, GiB);
        return new DiskShortage(
            bytes + margin - AvailableFor(use, usage),
            PressureInodes(usage.TotalInodes) - usage.FreeInodes);
    }

    /// <summary>What to free so that at most this share of the bytes and of the inodes is used.</summary>
    public static DiskShortage ShortageAbove(int percent, FileSystemUsage usage) => new(
        (long)(usage.TotalBytes / 100.0 * (100 - percent)) - usage.FreeBytes,
        (long)(usage.TotalInodes / 100.0 * (100 - percent)) - usage.FreeInodes);
}

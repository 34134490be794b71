using SwarmOrleans.Contracts;

namespace SwarmOrleans.Disks;

/// <summary>The limits of a node's saved logs. Pure.</summary>
public static class LogLimits
{
    /// <summary>The smallest quota that can be set.</summary>
    public const long MinQuota = 1 << 20;

    private const long DefaultQuota = 1 << 30;
    private const long MaxReserve = 16 << 20;

    /// <summary>The longest retention that can be set.</summary>
    public static TimeSpan LongestAge { get; } = TimeSpan.FromDays(365);

    /// <summary>For how long lines are kept; zero if none are saved.</summary>
    public static TimeSpan AgeOf(LogRetention? retention) => retention?.MaxAge?.ToTimeSpan() ?? TimeSpan.FromDays(7);

    /// <summary>The quota on a disk, which is null if it cannot be measured.</summary>
    public static long QuotaOf(LogRetention? retention, FileSystemUsage? disk)
    {
        if (retention is { QuotaBytes: > 0 })
        {
            return retention.QuotaBytes;
        }

        return disk is null ? DefaultQuota : Math.Clamp(disk.TotalBytes / 20, MinQuota, DefaultQuota);
    }

    /// <summary>This much stays however full the disk is: it would free little, and may tell the cause.</summary>
    public static long ReserveOn(FileSystemUsage disk) => Math.Min(disk.TotalBytes / 100, MaxReserve);
}

using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Skips a trial restore that would take what the tasks need, or have images removed (BAK-42).</summary>
internal static class SpareResources
{
    // A loaded dump also has indexes and a write-ahead log.
    private const int DumpExpansion = 3;

    /// <exception cref="BackupException">The disk cannot spare it.</exception>
    public static void RequireDisk(DiskBudget disks, string directory, BackupSnapshot snapshot)
    {
        if (disks.Measure(directory) is not { } usage)
        {
            return;
        }

        var needed = BackupDoubts.OwnBytesOf(snapshot) * (snapshot.Mode == BackupMode.Command ? DumpExpansion : 1);
        var reserve = DiskLimits.ReserveOf(DiskLimits.UseFor(DiskUse.Staging, needed, usage), usage.TotalBytes);
        Require("disk space", needed, disks.UnclaimedBytes(directory) - reserve);
    }

    /// <exception cref="BackupException">Less than a tenth of the memory would stay available.</exception>
    public static void RequireMemory(string[] memoryInfo, long needed)
    {
        var spare = ProcFile.BytesOf(memoryInfo, "MemAvailable:")
            - (ProcFile.BytesOf(memoryInfo, "MemTotal:") / 10);
        Require("memory", needed, spare ?? 0);
    }

    private static void Require(string resource, long needed, long spare)
    {
        if (needed > spare)
        {
            throw new BackupException(
                $"it needs {Math.Max(1, needed >> 20)} MiB of {resource}, "
                + $"and the node can spare {Math.Max(0, spare >> 20)} MiB",
                isTransient: true);
        }
    }
}

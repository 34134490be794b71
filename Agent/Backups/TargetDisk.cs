using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Tells the managers whether a directory target would be lost with this node (BAK-132).</summary>
internal static class TargetDisk
{
    private static readonly string[] DiskTypes =
        ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "overlay", "vfat", "exfat"];

    /// <param name="reply">Gets the findings.</param>
    /// <param name="access">The target.</param>
    /// <param name="volumes">The directory of the engine's volumes.</param>
    public static void Describe(BackupReply reply, TargetAccess access, string volumes)
    {
        if (TargetRules.IsDirectory(access) && MountOf(access.Url) is { } target)
        {
            reply.IsTargetLocal = DiskTypes.Contains(target.Type);
            reply.IsTargetBesideVolumes = reply.IsTargetLocal && target.MountPoint == MountOf(volumes)?.MountPoint;
        }
    }

    private static MountedPath? MountOf(string path) => VolumeFiles.RealPath(path) is { } real
        ? MountPoints.Locate(real, File.ReadLines("/proc/self/mountinfo"))
        : null;
}

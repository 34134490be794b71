using System.IO.Hashing;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Lets the last pass of a <see cref="Mirror"/> skip the files that an earlier pass has compared, and that have not
/// changed since. A write through a memory mapping changes a file's times only if its page was clean, so the source's
/// file system must be synced between the creation of this object and that earlier pass.
/// </summary>
internal sealed class SettledFiles(DateTimeOffset now)
{
    // With fewer files, comparing them all costs little more than their bytes.
    private const int MinFiles = 10_000;

    // The kernel's file times lag behind the clock, and a write sets them before it ends.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    // These change a file's times for a write through a mapping, and for a rename.
    private static readonly string[] FileSystems = ["ext4", "xfs", "btrfs"];

    private readonly long _before = (long)(now - Margin - DateTimeOffset.UnixEpoch).TotalMicroseconds;

    // A renamed directory brings old files to a new path.
    private readonly Dictionary<ulong, ulong> _directoryInodes = [];

    /// <summary>Whether a source that has been copied once gains by it, and its file system allows it.</summary>
    public static bool Suit(StagedVolume volume) =>
        volume.Files >= MinFiles
        && VolumeFiles.RealPath(volume.Source) is { } path
        && FileSystems.Contains(MountPoints.Locate(path, File.ReadLines("/proc/self/mountinfo"))?.Type);

    /// <summary>Notes that a pass has compared all files of a directory.</summary>
    public void Add(byte[] path, Entry directory) =>
        _directoryInodes[XxHash3.HashToUInt64(path)] = directory.Status.Inode;

    public bool Has(byte[] path, Entry directory) =>
        _directoryInodes.TryGetValue(XxHash3.HashToUInt64(path), out var inode) && inode == directory.Status.Inode;

    /// <summary>Whether an entry of such a directory is a regular file that still equals its copy.</summary>
    public bool IsUnchanged(Entry directory, Entry copyDirectory, byte[] name) =>
        directory.StatusOf(name) is { Kind: FileKind.Regular, Links: 1 } source
        && source.ChangedAt < _before
        && copyDirectory.StatusOf(name) is { Kind: FileKind.Regular, Links: 1 } copy
        && copy.Size == source.Size
        && copy.ModifiedAt == source.ModifiedAt;
}

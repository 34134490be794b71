namespace SwarmOrleans.Disks;

/// <summary>The bytes and inodes that a file system lacks; zero or less if it has enough.</summary>
public readonly record struct DiskShortage(long Bytes, long Inodes)
{
    /// <summary>For a write that has failed without telling how much it needs.</summary>
    public static DiskShortage Unknown => new(long.MaxValue, long.MaxValue);

    /// <summary>Whether anything is lacking.</summary>
    public bool Exists => Bytes > 0 || Inodes > 0;
}

/// <summary>Keeps images on a disk, and removes the unused ones on demand.</summary>
public interface IDiskReclaimer
{
    /// <summary>Its images go from the whole swarm, so it is asked after one that has only local copies.</summary>
    bool IsClusterWide { get; }

    /// <summary>What its own transfers have yet to write to a file system, without a claim.</summary>
    long PendingBytesOn(ulong device) => 0;

    /// <summary>Removes unused images from a file system while the shortage lasts. It logs its failures.</summary>
    Task ReclaimAsync(ulong device, Func<DiskShortage> shortage, CancellationToken cancellationToken);
}

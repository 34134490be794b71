namespace SwarmOrleans.Disks;

/// <summary>
/// What the running operations have yet to write to one file system. Engines and restic report no progress in bytes on
/// the disk, so every drop in free space counts as progress. Nothing is then counted both as used and as claimed.
/// </summary>
internal sealed class ClaimLedger
{
    private readonly List<Entry> _newestFirst = [];
    private readonly Lock _lock = new();
    private long _lastFree;
    private long _written;

    public void Observe(long freeBytes)
    {
        lock (_lock)
        {
            _written += Math.Max(0, _lastFree - freeBytes);
            _lastFree = freeBytes;
        }
    }

    /// <summary>Takes a measurement, and returns the claimed bytes that are not written yet.</summary>
    public long Outstanding(long freeBytes, bool withEstimates)
    {
        lock (_lock)
        {
            Observe(freeBytes);
            long claimed = 0;
            long outstanding = 0;
            foreach (var entry in _newestFirst.Where(entry => withEstimates || !entry.IsEstimate))
            {
                // What was written before a claim began is not its progress.
                claimed += entry.Bytes;
                outstanding = Math.Max(outstanding, claimed - (_written - entry.WrittenAtStart));
            }

            return outstanding;
        }
    }

    /// <summary>Records a claim, unless it is refused. An estimate never makes another operation fail.</summary>
    /// <exception cref="DiskFullException">It does not fit beside the other claims and the pending bytes.</exception>
    public void Add(DiskClaim claim, long bytes, FileSystemUsage usage, long pending)
    {
        lock (_lock)
        {
            var claimed = Outstanding(usage.FreeBytes, withEstimates: false) + pending;
            var available = DiskLimits.AvailableFor(claim.Use, usage) - claimed;
            if (bytes > 0 && bytes > available && DiskLimits.IsCheckedAtStart(claim.Use))
            {
                throw new DiskFullException(claim.Use, usage, bytes, claimed);
            }

            _newestFirst.Insert(0, new Entry(claim, bytes, DiskLimits.IsEstimated(claim.Use), _written));
        }
    }

    public void Remove(DiskClaim claim)
    {
        lock (_lock)
        {
            _newestFirst.RemoveAll(entry => entry.Claim == claim);
        }
    }

    private sealed record Entry(DiskClaim Claim, long Bytes, bool IsEstimate, long WrittenAtStart);
}

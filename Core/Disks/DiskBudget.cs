using System.Collections.Concurrent;

namespace SwarmOrleans.Disks;

/// <summary>
/// Shares each file system of a node among the operations of its agent and its manager, and has unused images removed
/// for them. A directory that cannot be measured has no limit.
/// </summary>
/// <param name="measure">Measures the file system of a path.</param>
/// <param name="time">Clock.</param>
public sealed class DiskBudget(Func<string, FileSystemUsage?> measure, TimeProvider time)
{
    // The engine may hang, and the managers may have no quorum.
    private static readonly TimeSpan ReclaimTimeout = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<ulong, ClaimLedger> _ledgers = new();
    private readonly ConcurrentDictionary<IDiskReclaimer, bool> _reclaimers = new();
    private long _removals;

    /// <summary>A budget for this machine's disks.</summary>
    public DiskBudget(TimeProvider time)
        : this(FileSystemUsage.Of, time)
    {
    }

    /// <summary>The saved logs of the node; null for none.</summary>
    public IExpendableFiles? Expendable { get; set; }

    internal long Removals => Interlocked.Read(ref _removals);

    /// <summary>Asks a reclaimer from now on.</summary>
    public void Add(IDiskReclaimer reclaimer) => _reclaimers.TryAdd(reclaimer, true);

    /// <summary>No longer asks a reclaimer.</summary>
    public void Remove(IDiskReclaimer reclaimer) => _reclaimers.TryRemove(reclaimer, out _);

    /// <summary>Notes that an image is gone, so that a write that has failed meanwhile is repeated.</summary>
    public void RecordRemoval() => Interlocked.Increment(ref _removals);

    /// <summary>The file system of a directory; null if it cannot be measured.</summary>
    public FileSystemUsage? Measure(string directory) => measure(directory);

    /// <summary>The free bytes that no operation is certain to need.</summary>
    public long UnclaimedBytes(string directory) =>
        measure(directory) is { } usage ? Math.Max(0, usage.FreeBytes - ClaimedOn(usage, withEstimates: false)) : 0;

    /// <summary>Makes room for an operation, and counts its bytes against others until they are written.</summary>
    /// <param name="directory">Where it writes.</param>
    /// <param name="use">Selects its reserve.</param>
    /// <param name="bytes">Its size; 0 if that is unknown.</param>
    /// <param name="cancellationToken">Cancels.</param>
    /// <exception cref="DiskFullException">It does not fit, even without the unused images.</exception>
    public async Task<DiskClaim> ClaimAsync(
        string directory, DiskUse use, long bytes, CancellationToken cancellationToken)
    {
        if (bytes > 0)
        {
            await MakeRoomAsync(directory, use, bytes, cancellationToken);
        }

        try
        {
            return Claim(directory, use, bytes);
        }
        catch (DiskFullException e) when (e.IsContended)
        {
            // Another operation may have claimed the room that was made for this one.
            await MakeRoomAsync(directory, use, bytes, cancellationToken);
            return Claim(directory, use, bytes);
        }
    }

    /// <summary>
    /// Has unused images removed until that many bytes fit beside all claims. Saved logs go next, but only if the bytes
    /// fit without them, and not with them.
    /// </summary>
    public async Task MakeRoomAsync(string directory, DiskUse use, long bytes, CancellationToken cancellationToken)
    {
        await ReclaimAsync(directory, () => ShortageOf(directory, use, bytes), cancellationToken);
        if (Expendable is not { } files || bytes == 0 || measure(directory) is not { } usage)
        {
            return;
        }

        var available = DiskLimits.AvailableFor(DiskLimits.UseFor(use, bytes, usage), usage);
        var missing = bytes + ClaimedOn(usage, withEstimates: false) - available;
        if (missing > 0 && missing <= files.BytesOn(usage.Device))
        {
            await files.FreeAsync(ShortageOf(directory, use, bytes).Bytes, "to make room for an image or a volume");
            RecordRemoval();
        }
    }

    /// <summary>Under disk pressure, has unused images removed, and then saved logs.</summary>
    public async Task RelievePressureAsync(string directory, CancellationToken cancellationToken)
    {
        if (Expendable is not { } files || measure(directory) is not { } usage || files.BytesOn(usage.Device) <= 0)
        {
            return;
        }

        await ReclaimAsync(directory, Pressure, cancellationToken);
        if (Pressure() is { Exists: true } pressure)
        {
            await files.FreeAsync(pressure.Bytes, "because of disk pressure");
            RecordRemoval();
        }

        DiskShortage Pressure() =>
            measure(directory) is { } now ? new(DiskLimits.PressureBytes(now.TotalBytes) - now.FreeBytes, 0) : default;
    }

    /// <summary>Checks one write of a running operation against its reserve.</summary>
    /// <exception cref="DiskFullException">It does not fit.</exception>
    public void Require(string directory, DiskUse use, long bytes)
    {
        if (measure(directory) is not { } usage)
        {
            return;
        }

        LedgerOf(usage).Observe(usage.FreeBytes);
        if (bytes > DiskLimits.AvailableFor(use, usage))
        {
            throw new DiskFullException(use, usage, bytes, claimed: 0);
        }
    }

    internal DiskShortage ShortageOf(string directory, DiskUse use, long bytes) => measure(directory) is { } usage
        ? DiskLimits.ShortageOf(use, usage, bytes + ClaimedOn(usage, withEstimates: true))
        : default;

    internal async Task ReclaimAsync(string directory, Func<DiskShortage> shortage, CancellationToken cancellationToken)
    {
        foreach (var reclaimer in _reclaimers.Keys.OrderBy(reclaimer => reclaimer.IsClusterWide))
        {
            if (measure(directory) is not { } usage || !shortage().Exists)
            {
                return;
            }

            using var timeout = new CancellationTokenSource(ReclaimTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                await reclaimer.ReclaimAsync(usage.Device, shortage, either.Token);
            }
            catch (Exception) when (either.IsCancellationRequested)
            {
                // After a timeout, the operation goes on with the room that there is.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    private DiskClaim Claim(string directory, DiskUse use, long bytes)
    {
        if (measure(directory) is not { } usage)
        {
            return new DiskClaim(this, new ClaimLedger(), directory, use, time);
        }

        var ledger = LedgerOf(usage);
        var claim = new DiskClaim(this, ledger, directory, DiskLimits.UseFor(use, bytes, usage), time);
        ledger.Add(claim, bytes, usage, PendingOn(usage));
        return claim;
    }

    private long ClaimedOn(FileSystemUsage usage, bool withEstimates) =>
        LedgerOf(usage).Outstanding(usage.FreeBytes, withEstimates) + PendingOn(usage);

    private long PendingOn(FileSystemUsage usage) =>
        _reclaimers.Keys.Sum(reclaimer => reclaimer.PendingBytesOn(usage.Device));

    private ClaimLedger LedgerOf(FileSystemUsage usage) => _ledgers.GetOrAdd(usage.Device, _ => new ClaimLedger());
}

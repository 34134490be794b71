using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.OffsiteBackups;

/// <summary>The share of a disk that staging leaves free.</summary>
/// <param name="directory">A directory on the disk.</param>
/// <param name="percent">The share.</param>
/// <param name="advice">What the operator can do about a lack of space.</param>
/// <param name="isTransient">A lack of space is a reason to retry.</param>
internal sealed class DiskReserve(string directory, int percent, string advice, bool isTransient = false)
{
    /// <summary>For copies that the node can do without.</summary>
    public const int ScratchPercent = 15;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly DriveInfo _disk = new(directory);

    /// <summary>Throws unless that many bytes can be added.</summary>
    public void Require(long bytes)
    {
        var free = _disk.AvailableFreeSpace;
        if (free - bytes < _disk.TotalSize / 100 * percent)
        {
            throw new BackupException(
                $"not enough disk space: a copy of the volume must leave {percent}% of the disk free, "
                + $"and {free >> 20} of {_disk.TotalSize >> 20} MiB are free; {advice}",
                isTransient);
        }
    }

    /// <summary>Runs work that fills the disk, and ends it if it reaches the reserve.</summary>
    public async Task<T> WatchAsync<T>(
        Func<CancellationToken, Task<T>> fill, TimeProvider time, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var filling = fill(ending.Token);
        var ended = Task.WhenAny(filling);
        try
        {
            while (!await ended.WithinAsync(Interval, time, CancellationToken.None))
            {
                Require(0);
            }

            return await filling;
        }
        finally
        {
            await ending.CancelAsync();
            await ended;
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Images;

/// <summary>Makes room for pulls, and repeats one that has found the engine's disk full.</summary>
/// <param name="disks">The node's budget.</param>
/// <param name="engine">Null for an engine on another machine.</param>
internal sealed class PullBudget(DiskBudget disks, IEngineImages? engine)
{
    private const int CompressionRatio = 3;

    /// <summary>An engine holds a layer both as it was downloaded and unpacked.</summary>
    public static long EstimateOf(StoredImage image) => image.Layers.Sum(layer =>
        layer.Size + (layer.Size * (layer.Compression == ImageBlob.Types.Compression.None ? 1 : CompressionRatio)));

    /// <param name="bytes">0 if the size is unknown.</param>
    /// <param name="pull">Throws the engine's error.</param>
    /// <param name="cancellationToken">Cancels.</param>
    public async Task RunAsync(long bytes, Func<CancellationToken, Task> pull, CancellationToken cancellationToken)
    {
        if (engine is null)
        {
            await pull(cancellationToken);
            return;
        }

        var directory = await engine.FindDirectoryAsync(cancellationToken);
        using var claim = await disks.ClaimAsync(directory, DiskUse.Pull, bytes, cancellationToken);
        await claim.RetryIfFullAsync(() => claim.WatchAsync(pull, cancellationToken), cancellationToken);
    }
}

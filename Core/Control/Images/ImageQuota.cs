using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Limits the blobs on a manager's disk, which also holds the Raft log.</summary>
public static class ImageQuota
{
    /// <summary>The quota of a cluster that sets none.</summary>
    public const long DefaultBytes = 20L << 30;

    /// <summary>The size of the largest layer.</summary>
    public const long MaxBlobBytes = 256L << 30;

    private const long MinReserve = 256L << 20;
    private const long MaxReserve = 5L << 30;

    /// <summary>Why a push that adds <paramref name="added"/> bytes is refused; null if it fits.</summary>
    public static string? Refusal(Cluster? cluster, long used, long added) => (cluster?.Spec?.ImageQuotaBytes is > 0 and var set ? set : DefaultBytes) is var quota && added > 0 && used + added > quota
        ? $"the image quota is exceeded: the push needs {Size(added)}, and images and unfinished pushes use {Size(used)} of {Size(quota)}. "
            + "Run swarmctl image prune, or raise it: swarmctl cluster update default --image-quota SIZE"
        : null;

    /// <summary>Why the disk cannot take <paramref name="added"/> bytes; null if a tenth of it, between 256 MiB and 5 GiB, stays free.</summary>
    public static string? DiskRefusal(long total, long free, long added) => Math.Clamp(total / 10, MinReserve, MaxReserve) is var reserve && added > 0 && free - added < reserve
        ? $"the manager's disk is too full: the image needs {Size(added)}, {Size(free)} are free, and {Size(reserve)} are reserved for the Raft log"
        : null;

    private static string Size(long bytes) => bytes < 1 << 20 ? FormattableString.Invariant($"{bytes} bytes") : FormattableString.Invariant($"{bytes / 1048576.0:0.#} MiB");
}

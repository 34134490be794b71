using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Control.Images;

/// <summary>Limits the size of the image store.</summary>
public static class ImageQuota
{
    /// <summary>The quota of a cluster that sets none.</summary>
    public const long DefaultBytes = 20L << 30;

    /// <summary>The size of the largest layer.</summary>
    public const long MaxBlobBytes = 256L << 30;

    /// <summary>The quota of a cluster.</summary>
    public static long Of(Cluster? cluster) =>
        cluster?.Spec is { ImageQuotaBytes: > 0 } spec ? spec.ImageQuotaBytes : DefaultBytes;

    /// <summary>The bytes of all stored images. A shared layer counts once.</summary>
    public static long UsedIn(StoreView view) =>
        view.All<StoredImage>().SelectMany(image => image.Blobs).DistinctBy(blob => blob.Digest).Sum(blob => blob.Size);

    /// <summary>Refuses distinct blobs that do not fit even without the images that may go.</summary>
    public static void RequireRoom(StoreView view, IReadOnlyList<ImageBlob> blobs, DateTimeOffset now)
    {
        var used = UsedIn(view);
        var added = blobs.Except(view.All<StoredImage>().SelectMany(image => image.Blobs)).Sum(blob => blob.Size);
        var excess = used + added - Of(view.Cluster);
        if (added == 0 || excess <= 0)
        {
            return;
        }

        var retention = new ImageRetention(view, now);
        var freed = retention.ToFree(excess, blobs.Select(blob => blob.Digest).ToHashSet().Contains).Bytes;
        if (freed < excess)
        {
            throw UseCaseException.Precondition(Refusal(view.Cluster, retention, used - freed, added));
        }
    }

    /// <summary>Why a push is refused.</summary>
    public static string Refusal(Cluster? cluster, ImageRetention retention, long kept, long added) =>
        $"the image quota is exceeded: the push needs {ByteSize.Format(added)}, "
        + "and kept images and unfinished pushes use "
        + $"{ByteSize.Format(kept)} of {ByteSize.Format(Of(cluster))}; {Remedy(retention)}";

    /// <summary>Offers to prune only if that removes something that does not go by itself.</summary>
    private static string Remedy(ImageRetention retention)
    {
        const string Raise = "raise the quota with \"swarmctl cluster update default --image-quota SIZE\"";
        return retention.KeptUnused().Any()
            ? $"remove the unused images with \"swarmctl image prune --all\", or {Raise}"
            : Raise;
    }
}

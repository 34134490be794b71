using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>
/// Releases remember the platforms' images in each pinned index. A registry may delete an index that has lost its tag,
/// while the tag's new index keeps those images. Pure.
/// </summary>
public static class ImageIndexes
{
    /// <summary>The image for a task of the node, or without a task ID for a prefetch; null if it is unknown.</summary>
    public static string? PlatformImageFor(StoreView view, string nodeId, string image, string taskId)
    {
        var platform = NodePlatform.Of(view.Find<Node>(nodeId))?.ToString() ?? "";
        var digest = ImageUses.TasksPulling(view, nodeId, image, taskId)
            .Select(task => Find(view, RegistryCopies.StackOf(task.ServiceAnnotations) ?? "", image))
            .Select(index => index?.Manifests.GetValueOrDefault(platform))
            .FirstOrDefault(found => found is not null);
        return digest is null ? null : $"{ImageReference.TryParse(image)!.WithoutDigest}@{digest}";
    }

    /// <summary>Null if the digest is that of a single image, or no node runs any of them.</summary>
    internal static RegistryIndex? Of(StoreView view, string digest, IReadOnlyList<PlatformImage> images)
    {
        var index = new RegistryIndex();
        foreach (var platform in view.All<Node>().Select(NodePlatform.Of).OfType<NodePlatform>().Distinct())
        {
            if (platform.Choose(images) is { } own && own.Digest != digest && ImageManifest.IsDigest(own.Digest))
            {
                index.Manifests[platform.ToString()] = own.Digest;
            }
        }

        return index.Manifests.Count > 0 ? index : null;
    }

    /// <summary>Adds what this deployment or an earlier one has read to a release that is not frozen.</summary>
    internal static void Record(StoreView view, Release release, string image, ReleaseNote? note)
    {
        if ((note?.ImageIndexes.GetValueOrDefault(image) ?? Find(view, release.Stack, image)) is { } index)
        {
            release.ImageIndexes[image] = index;
        }
    }

    private static RegistryIndex? Find(StoreView view, string stack, string image) =>
        view.ReleasesOf(stack).LastOrDefault(release => release.ImageIndexes.ContainsKey(image))?.ImageIndexes[image];
}

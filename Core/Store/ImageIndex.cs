using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store;

/// <summary>The images of a view by name and tag.</summary>
public static class ImageIndex
{
    /// <summary>All images with that name.</summary>
    public static IReadOnlyCollection<StoredImage> ImagesNamed(this StoreView view, string name)
    {
        return view.ByIndex<StoredImage>(IndexName.HolderOfKey, StoreKeys.ImageName(name));
    }

    /// <summary>The image with the reference's digest, or else with its tag; null if there is none.</summary>
    public static StoredImage? FindImage(this StoreView view, SwarmImage reference)
    {
        return reference.Digest is not null ? view.Find<StoredImage>(reference.Id)
            : view.ByIndex<StoredImage>(IndexName.HolderOfKey, StoreKeys.ImageTag(reference.Name, reference.Tag ?? ImageReference.DefaultTag)).FirstOrDefault();
    }
}

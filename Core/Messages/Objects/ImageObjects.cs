namespace SwarmOrleans.Contracts;

public sealed partial class StoredImage : IStoreObject
{
    /// <summary>The config and the distinct layers.</summary>
    public IEnumerable<ImageBlob> Blobs => Layers.Prepend(Config).DistinctBy(blob => blob.Digest);

    ObjectKind IStoreObject.Kind => ObjectKind.StoredImage;
}

public sealed partial class PushImageRequest
{
    /// <summary>The config and the distinct layers.</summary>
    public IEnumerable<ImageBlob> Blobs => Layers.Prepend(Config).DistinctBy(blob => blob.Digest);

    /// <summary>The reference that the image has once it is pushed.</summary>
    public SwarmImage Reference => new(Name, Tag, ImageManifest.DigestOf(ImageManifest.Of(Config, Layers)));
}

namespace SwarmOrleans.Contracts;

public sealed partial class StoredImage : IStoreObject
{
    /// <summary>The config and the distinct layers.</summary>
    public IEnumerable<ImageBlob> Blobs => Layers.Prepend(Config).DistinctBy(blob => blob.Digest);

    /// <summary>The reference by which an engine pulls it. Not every stack's name is valid in a repository's.</summary>
    public SwarmImage PullReference =>
        SwarmImage.Of(SwarmImage.Prefix + Id) ?? new SwarmImage("registry-copy", Tag: null, Digest);

    ObjectKind IStoreObject.Kind => ObjectKind.StoredImage;
}

public sealed partial class PushImageRequest
{
    /// <summary>The config and the distinct layers.</summary>
    public IEnumerable<ImageBlob> Blobs => Layers.Prepend(Config).DistinctBy(blob => blob.Digest);

    /// <summary>The reference that the image has once it is pushed.</summary>
    public SwarmImage Reference => new(Name, Tag, ImageManifest.DigestOf(ImageManifest.Of(Config, Layers)));
}

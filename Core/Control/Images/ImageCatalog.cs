using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>Records and removes images and their tags. The blobs are not its concern.</summary>
public sealed class ImageCatalog(ISwarmStore store, TimeProvider time)
{
    /// <summary>How long an image without a tag or user, or a blob without an image, is kept.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromHours(1);

    /// <summary>The most layers of an image. Docker's limit is lower.</summary>
    public const int MaxLayers = 256;

    /// <summary>The most tags of an image.</summary>
    public const int MaxTags = 1000;

    private const int MaxPlatformLength = 32;
    private const int PruneAttempts = 3;

    /// <summary>The leadership that records uses and removes unused images; null for any manager.</summary>
    public long? Term { get; init; }

    /// <summary>Refuses an invalid push, and any while a manager could not read its row.</summary>
    public static void Validate(StoreView view, PushImageRequest request)
    {
        if (SwarmImage.Of($"{SwarmImage.Prefix}{request.Name}:{request.Tag}") != new SwarmImage(request.Name, request.Tag, null))
        {
            throw UseCaseException.Invalid($"name: \"{request.Name}:{request.Tag}\" is not a valid repository and tag");
        }

        if (request.Layers.Count > MaxLayers)
        {
            throw UseCaseException.Invalid($"layers: an image can have at most {MaxLayers}");
        }

        if (request.Platform is not { Os.Length: > 0 and <= MaxPlatformLength, Architecture.Length: > 0 and <= MaxPlatformLength })
        {
            throw UseCaseException.Invalid($"platform: needs an operating system and an architecture of at most {MaxPlatformLength} characters each");
        }

        request.Layers.Prepend(request.Config).ToList().ForEach(Validate);
    }

    /// <summary>Refuses a blob whose digest is no file name, or whose size is out of range.</summary>
    public static void Validate(ImageBlob? blob)
    {
        if (blob is not { Size: > 0 and <= ImageQuota.MaxBlobBytes } || !ImageManifest.IsDigest(blob.Digest) || !System.Enum.IsDefined(blob.Compression))
        {
            throw UseCaseException.Invalid($"blob: needs a sha256 digest, a known compression and a size from 1 byte to {ImageQuota.MaxBlobBytes >> 30} GiB");
        }
    }

    /// <summary>Records a valid image and moves the tag to it.</summary>
    public async Task<SwarmImage> RecordAsync(PushImageRequest request, CancellationToken cancellationToken)
    {
        var (reference, current) = (request.Reference, await store.ViewAsync(cancellationToken));
        if (!IsRecorded(current, request))
        {
            await store.DecideAsync(current, view => Record(view, request, reference), cancellationToken);
        }

        return reference;
    }

    /// <summary>Stores a row from <see cref="ImageRetention"/>, unless the image has changed since.</summary>
    public Task RecordUseAsync(StoredImage image, CancellationToken cancellationToken) =>
        store.TryAsync(InTerm(new StoreTransaction().Update(image)), cancellationToken);

    /// <summary>Removes a tag, and the image with its last tag or when it is named by its digest.</summary>
    public async Task<RemoveImagesResponse> RemoveAsync(string reference, CancellationToken cancellationToken)
    {
        var response = new RemoveImagesResponse();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), view =>
        {
            var (image, tag) = Find(view, reference);
            response = new RemoveImagesResponse { Untagged = { image.Tags.Where(t => tag is null || t == tag).Select(t => $"{image.Name}:{t}") } };
            if (tag is not null && image.Tags.Count > 1)
            {
                return new StoreTransaction().Update(Without(image, tag));
            }

            response.Removed.Add(image.Id);
            return new ImageUses(view).ServicesOf(image) is { Count: > 0 } services
                ? throw UseCaseException.Precondition($"image {reference} is in use by a spec or revision of {string.Join(", ", services)}")
                : Removal(image);
        }, cancellationToken);
        return response;
    }

    /// <summary>Removes the images that no spec or revision names.</summary>
    /// <param name="all">Also those with a tag.</param>
    /// <param name="cancellationToken">Cancels.</param>
    public async Task<RemoveImagesResponse> PruneAsync(bool all, CancellationToken cancellationToken)
    {
        var response = new RemoveImagesResponse();
        for (var attempt = 1; attempt <= PruneAttempts; attempt++)
        {
            var view = await store.ViewAsync(cancellationToken);
            var uses = new ImageUses(view);
            var unused = view.All<StoredImage>()
                .Where(image => (all || image.Tags.Count == 0) && uses.ServicesOf(image).Count == 0)
                .Where(i => all || i.Origins.Count == 0 || !ImageRetention.AwaitsDeployment(i, time.GetUtcNow()))
                .ToList();
            var removed = await RemoveUnusedAsync(unused, cancellationToken);
            response.Removed.AddRange(removed);
            if (removed.Count == unused.Count)
            {
                break;
            }
        }

        return response;
    }

    /// <summary>Removes unused images, and returns their IDs. One that has changed or is used again stays.</summary>
    public async Task<List<string>> RemoveUnusedAsync(
        IEnumerable<StoredImage> images, CancellationToken cancellationToken)
    {
        var removed = new List<string>();
        foreach (var image in images)
        {
            if (await store.TryAsync(InTerm(Removal(image)), cancellationToken) is null)
            {
                removed.Add(image.Id);
            }
        }

        return removed;
    }

    // An image that expires is recorded again to keep it for a user, or for the deployment that follows.
    private static bool IsRecorded(StoreView view, PushImageRequest request)
    {
        if (view.FindImage(request.Reference) is not { } image || !image.Tags.Contains(request.Tag))
        {
            return false;
        }

        return image.Expiry is null || (request.Expires && ImageUses.IsInSpec(view, image));
    }

    private static StoreTransaction Removal(StoredImage image) => new StoreTransaction().Remove(image).RequireKeyFree(ObjectKind.Service, StoreKeys.UseOfImage(image.Id));

    private static (StoredImage Image, string? Tag) Find(StoreView view, string reference)
    {
        var parts = reference.Split('@', 2);
        var named = SwarmImage.For(parts[0]) ?? throw UseCaseException.Invalid($"reference: \"{reference}\" is not NAME[:TAG] or NAME@DIGEST");
        if (parts is not [_, var digest])
        {
            return (view.FindImage(named) ?? throw UseCaseException.NotFound("image", reference), named.Tag ?? ImageReference.DefaultTag);
        }

        var prefix = digest.StartsWith(ImageManifest.Sha256, StringComparison.Ordinal) ? digest : ImageManifest.Sha256 + digest;
        return view.ImagesNamed(named.Name).Where(i => prefix != ImageManifest.Sha256 && i.Digest.StartsWith(prefix, StringComparison.Ordinal)).ToList() switch
        {
            [] => throw UseCaseException.NotFound("image", reference),
            [var only] => (only, null),
            _ => throw UseCaseException.Invalid($"reference: \"{reference}\" is ambiguous; give more of the digest"),
        };
    }

    private static StoredImage Without(StoredImage image, string tag)
    {
        var untagged = image.Clone();
        untagged.Tags.Remove(tag);
        return untagged;
    }

    private StoreTransaction Record(StoreView view, PushImageRequest request, SwarmImage reference)
    {
        var (stored, holder) = (view.FindImage(reference), view.FindImage(reference with { Digest = null }));
        var image = stored?.Clone() ?? new StoredImage
        {
            Id = reference.Id,
            Name = request.Name,
            Digest = reference.Digest,
            Config = request.Config,
            Layers = { request.Layers },
            Platform = request.Platform,
        };
        image.PushedAt = Timestamp.FromDateTimeOffset(time.GetUtcNow());
        var expires = request.Expires && (stored is null || stored.Expiry is not null);
        image.Expiry = expires ? new ImageExpiry { UnusedSince = image.PushedAt } : null;
        image.Tags.AddRange(image.Tags.Contains(request.Tag) ? [] : [request.Tag]);
        if (image.Tags.Count > MaxTags)
        {
            throw UseCaseException.Invalid($"tag: an image can have at most {MaxTags} tags");
        }

        var transaction = stored is null ? new StoreTransaction().Create(image) : new StoreTransaction().Update(image);
        return holder is null ? transaction.RequireKeyFree(ObjectKind.StoredImage, StoreKeys.ImageTag(request.Name, request.Tag), image.Id)
            : holder.Id == image.Id ? transaction
            : transaction.Update(Without(holder, request.Tag));
    }

    private StoreTransaction InTerm(StoreTransaction transaction) =>
        Term is { } term ? transaction.UnderTerm(term) : transaction;
}

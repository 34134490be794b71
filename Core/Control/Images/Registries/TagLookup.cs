using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>Asks a registry about one tag of a deployment.</summary>
internal sealed class TagLookup(StoreView view, string stack, string image, IImageRepository repository)
{
    // Reproducible builds claim 1970 or 1980.
    private const int FirstRealYear = 1981;

    private string? _digest;

    /// <summary>Whether the tag is known to stand for another digest than the service has.</summary>
    public bool HasMovedFor(ServiceSpec spec) => _digest is not null && PinOf(spec) is { } pin && pin != _digest;

    /// <summary>A digest stays for as long as the images for the nodes' platforms do.</summary>
    /// <returns>The pinned index; null for a single image.</returns>
    public async Task<RegistryIndex?> PinAsync(ServiceSpec spec, CancellationToken cancellationToken)
    {
        var digest = await ResolveAsync(cancellationToken);
        var images = await repository.ListAsync(digest, cancellationToken);
        if (image.EndsWith($"@{digest}", StringComparison.Ordinal))
        {
            return ImageIndexes.Of(view, digest, images);
        }

        if ((PinOf(spec) ?? PinInStack()) is { } pin && pin != digest)
        {
            var former = await ListFormerAsync(pin, cancellationToken);
            if (AreAlike(former, images, spec))
            {
                digest = pin;
                images = former;
            }
        }

        spec.Task.Container.Image = $"{image}@{digest}";
        spec.Task.Placement ??= new Placement();
        if (spec.Task.Placement.Platforms.Count == 0)
        {
            spec.Task.Placement.Platforms.AddRange(images.Select(found => found.ForPlacement()));
        }

        return ImageIndexes.Of(view, digest, images);
    }

    /// <summary>Whether the tag stands for other images on the nodes' platforms than a pinned spec has.</summary>
    public async Task<bool> HasMovedAsync(ServiceSpec pinned, CancellationToken cancellationToken)
    {
        var pin = pinned.Task.Container.Image.Split('@')[^1];
        var digest = await ResolveAsync(cancellationToken);
        if (digest == pin)
        {
            return false;
        }

        var images = await repository.ListAsync(digest, cancellationToken);
        return !AreAlike(await ListFormerAsync(pin, cancellationToken), images, pinned);
    }

    /// <summary>What a client needs to choose between the registry's image and its own.</summary>
    public async Task<ImageLookup> DescribeAsync(
        ServiceSpec spec, string localDigest, CancellationToken cancellationToken)
    {
        var digest = await ResolveAsync(cancellationToken);
        var lookup = new ImageLookup { Image = image, Outcome = ImageLookup.Types.Outcome.Found };
        lookup.HasLocalImage = localDigest == digest
            || (ImageManifest.IsDigest(localDigest) && await HasAsync(localDigest, cancellationToken));
        if (lookup.HasLocalImage)
        {
            return lookup;
        }

        var images = await repository.ListAsync(digest, cancellationToken);
        if (UsedAmong(images, spec).Concat(images).FirstOrDefault() is { } sample
            && await repository.CreatedAtAsync(sample.Digest, cancellationToken) is { Year: >= FirstRealYear } created)
        {
            lookup.CreatedAt = created.ToTimestamp();
        }

        return lookup;
    }

    private async Task<string> ResolveAsync(CancellationToken cancellationToken) =>
        _digest ??= await repository.ResolveAsync(ImageReference.TryParse(image)!.Manifest, cancellationToken);

    private async Task<bool> HasAsync(string digest, CancellationToken cancellationToken)
    {
        try
        {
            await repository.ResolveAsync(digest, cancellationToken);
            return true;
        }
        catch (RegistryException e) when (e.IsAbsent)
        {
            return false;
        }
    }

    // A registry may delete an index that has lost its tag.
    private async Task<IReadOnlyList<PlatformImage>> ListFormerAsync(string pin, CancellationToken cancellationToken) =>
        await HasAsync(pin, cancellationToken) ? await repository.ListAsync(pin, cancellationToken) : [];

    private bool AreAlike(IReadOnlyList<PlatformImage> former, IReadOnlyList<PlatformImage> images, ServiceSpec spec)
    {
        var used = UsedAmong(former, spec);
        return used.Count > 0 && used.SetEquals(UsedAmong(images, spec));
    }

    private HashSet<PlatformImage> UsedAmong(IReadOnlyList<PlatformImage> images, ServiceSpec spec) =>
        [.. NodePlatform.AllFor(view, spec.Task).SelectMany(platform => images.Where(platform.Runs))];

    private string? PinOf(ServiceSpec spec) => DigestOf(view.FindByName<Service>(spec.Annotations?.Name ?? ""));

    // "--pull always" and "compose pull" ask under the name of no service.
    private string? PinInStack() => view.All<Service>()
        .Where(service => StackLabels.BelongsTo(stack, service.Spec.Annotations))
        .OrderByDescending(service => service.SpecVersion?.Index)
        .Select(DigestOf)
        .FirstOrDefault(digest => digest is not null);

    private string? DigestOf(Service? service) =>
        service?.Spec.Task.Container?.Image.Split('@') is [var name, var digest] && name == image ? digest : null;
}

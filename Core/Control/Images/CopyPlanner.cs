using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Control.Images;

/// <summary>A copy that a deployment needs. The store may have it already.</summary>
/// <param name="Source">The image as the service names it.</param>
/// <param name="Login">The credentials for its registry.</param>
/// <param name="Image">The copy.</param>
/// <param name="Origin">What it stands in for.</param>
public sealed record PlannedCopy(ImageReference Source, string Login, StoredImage Image, ImageOrigin Origin);

/// <summary>Finds out what <c>--store-images</c> has to copy. It reads only manifests, and writes nothing.</summary>
public sealed class CopyPlanner(StoreView view, string stack, RegistryConnector connect)
{
    // In a dry run, swarmctl gives it to the images that it would push.
    private static readonly string UnknownDigest = ImageManifest.Sha256 + new string('0', 64);

    private readonly List<string> _warnings = [];

    /// <summary>Where the copies fall short.</summary>
    public IReadOnlyList<string> Warnings => [.. _warnings.Distinct()];

    /// <summary>The error of a deployment whose image cannot be copied.</summary>
    public static UseCaseException Refusal(ImageReference image, string cause) =>
        UseCaseException.Precondition($"--store-images: cannot copy image {image.WithoutDigest}: {cause}");

    /// <summary>One copy for each registry image and platform.</summary>
    /// <exception cref="UseCaseException">An image has no copy, and its registry does not give it.</exception>
    public async Task<List<PlannedCopy>> PlanAsync(IEnumerable<ServiceSpec> specs, CancellationToken cancellationToken)
    {
        var copies = new List<PlannedCopy>();
        foreach (var users in specs.Select(spec => spec.Task).Where(IsPulled).GroupBy(task => task.Container.Image))
        {
            var image = ImageReference.TryParse(users.Key)!;
            var login = users.Select(task => task.Container.PullOptions?.RegistryAuth).OfType<string>();
            var platforms = users.SelectMany(task => NodePlatform.AllFor(view, task)).Distinct().ToList();
            copies.AddRange(await PlanAsync(image, login.FirstOrDefault(""), platforms, cancellationToken));
            if (image.Digest is null && users.Any(task => task.Container.PullPolicy == PullPolicy.Always))
            {
                _warnings.Add($"with the pull policy always, the copy of {image} needs --resolve-image always");
            }
        }

        var engines = view.All<Node>().Where(node => node.IsEngine()).Select(node => node.DisplayName());
        var names = string.Join(", ", engines.Order(StringComparer.Ordinal));
        if (copies.Count > 0 && names.Length > 0)
        {
            _warnings.Add($"tasks on {names} still need the registry; run swarmd there (swarmctl node convert)");
        }

        return copies;
    }

    private static bool IsPulled(TaskSpec task) => task.Container is { PullPolicy: not PullPolicy.Never } container
        && !SwarmImage.IsNamedBy(container.Image)
        && !container.Image.EndsWith(UnknownDigest, StringComparison.Ordinal)
        && ImageReference.TryParse(container.Image) is { Digest: not null } or { IsPinned: false };

    private async Task<List<PlannedCopy>> PlanAsync(
        ImageReference image, string login, List<NodePlatform> platforms, CancellationToken cancellationToken)
    {
        var copies = platforms.ToDictionary(p => p, p => RegistryCopies.Find(view, stack, image, p));
        var covered = string.Join(", ", platforms.Where(platform => copies[platform] is not null));
        if (image.Digest is null || copies.ContainsValue(null))
        {
            try
            {
                using var repository = connect(image, login);
                var digest = await repository.ResolveAsync(image.Manifest, cancellationToken);
                var images = await repository.ListAsync(digest, cancellationToken);
                foreach (var platform in platforms)
                {
                    if (platform.Choose(images) is { } chosen)
                    {
                        var blobs = await repository.BlobsOfAsync(chosen.Digest, cancellationToken);
                        copies[platform] = CopyOf(image, platform, blobs);
                    }
                }
            }
            catch (RegistryException e) when (covered.Length > 0)
            {
                _warnings.Add($"image {image.WithoutDigest} has only its earlier copy, for {covered}: {e.Message}");
            }
            catch (Exception e) when (e is RegistryException or UseCaseException)
            {
                throw Refusal(image, e.Message);
            }
        }

        var planned = platforms.Where(platform => copies[platform] is not null)
            .Select(p => new PlannedCopy(image, login, copies[p]!, RegistryCopies.OriginOf(image, p)))
            .ToList();
        return planned.Count > 0 ? planned : throw Refusal(image, "no node has one of its platforms");
    }

    private StoredImage CopyOf(ImageReference image, NodePlatform platform, IReadOnlyList<ImageBlob> blobs)
    {
        if (blobs.Count - 1 > ImageCatalog.MaxLayers)
        {
            throw UseCaseException.Invalid($"layers: an image can have at most {ImageCatalog.MaxLayers}");
        }

        foreach (var blob in blobs)
        {
            ImageCatalog.Validate(blob);
        }

        var digest = ImageManifest.DigestOf(ImageManifest.Of(blobs[0], blobs.Skip(1)));
        var reference = new SwarmImage(RegistryCopies.NameOf(stack, image), Tag: null, digest);
        return new StoredImage
        {
            Id = reference.Id,
            Name = reference.Name,
            Digest = digest,
            Config = blobs[0],
            Layers = { blobs.Skip(1) },
            Platform = new Platform { Os = platform.Os, Architecture = platform.Architecture },
        };
    }
}

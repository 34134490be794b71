using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.ImageLookup.Types.Outcome;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;
using When = SwarmOrleans.Contracts.DeployStackRequest.Types.ResolveImage;

namespace SwarmOrleans.Control.Images;

/// <summary>What the registries have said about a deployment's tags.</summary>
/// <param name="Warnings">Why images were not pinned.</param>
/// <param name="Lookups">For the request's local images.</param>
public sealed record PinnedImages(IReadOnlyList<string> Warnings, IReadOnlyList<ImageLookup> Lookups)
{
    /// <summary>For each service that keeps its image although its tag has moved, by name.</summary>
    public IReadOnlyDictionary<string, string> Notes { get; init; } = new Dictionary<string, string>();
}

/// <summary>Pins the images of a stack to what their registries have, so that all nodes run the same one.</summary>
internal static class StackImages
{
    private const int MaxConcurrency = 32;

    /// <summary>Pins them where the request asks for it. An image whose registry does not say keeps its tag, which each node resolves by itself.</summary>
    /// <exception cref="UseCaseException">A tag has moved, and its new image cannot be read.</exception>
    public static async Task<PinnedImages> PinAsync(
        this DeployStackRequest request,
        StoreView view,
        RegistryConnector? connect,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var held = HeldTags.Hold(view, request);
        var specs = request.Services.Append(request.OneOffService).OfType<ServiceSpec>();
        var images = specs.Where(s => s.Task?.Container is not null)
            .Where(s => MustAsk(request, view, s) || IsResolved(request, s.Task.Container.Image))
            .ToLookup(s => s.Task.Container.Image);
        var indexes = new ConcurrentDictionary<string, RegistryIndex>(StringComparer.Ordinal);
        var timeout = request.ResolveTimeout is { Seconds: > 0 and < 3600 } given ? TimeSpan.FromSeconds(given.Seconds) : Timeout.InfiniteTimeSpan;
        var checks = request.ResolveImage == When.Always && connect is not null
            ? MovedTags.CompareAsync(view, held.SelectMany(users => users), connect, timeout, time, cancellationToken)
            : null;
        var warnings = new ConcurrentBag<List<string>>();
        var lookups = new ConcurrentBag<ImageLookup>();
        await Parallel.ForEachAsync(images, new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancellationToken }, async (services, stop) =>
        {
            using var deadline = new CancellationTokenSource(timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, deadline.Token);
            var login = services.First().Task.Container.PullOptions?.RegistryAuth ?? "";
            using var repository = connect?.Invoke(ImageReference.TryParse(services.Key)!, login);
            var tag = repository is null ? null : new TagLookup(view, request.Name, services.Key, repository);
            try
            {
                if (tag is null)
                {
                    throw new RegistryException("image resolution is unavailable on this manager", isAbsent: true);
                }

                foreach (var spec in services)
                {
                    if (await tag.PinAsync(spec, either.Token) is { } index)
                    {
                        indexes[spec.Task.Container.Image] = index;
                    }
                }

                if (request.LocalImages.TryGetValue(services.Key, out var localDigest))
                {
                    lookups.Add(await tag.DescribeAsync(services.First(), localDigest, either.Token));
                }
            }
            catch (Exception e)
                when (e is RegistryException || (e is OperationCanceledException && deadline.IsCancellationRequested))
            {
                var failure = e as RegistryException ?? new RegistryException(
                    $"the registry did not answer within {timeout.TotalSeconds} s", isAbsent: !repository!.WasReached);
                warnings.Add(WarningsOf(view, services, tag, failure.Message));
                if (request.LocalImages.ContainsKey(services.Key))
                {
                    var outcome = failure.IsAbsent ? Outcome.Absent : Outcome.Failed;
                    lookups.Add(new ImageLookup { Image = services.Key, Outcome = outcome });
                }
            }
        });
        request.Note ??= new ReleaseNote();
        request.Note.ImageIndexes.Clear();
        request.Note.ImageIndexes.Add(indexes);
        var moved = checks is null ? null : await checks;
        var notes = held.SelectMany(users => users, (users, spec) => (Tag: users.Key, Spec: spec))
            .Where(entry => moved?.GetValueOrDefault(entry.Spec.Task.Container.Image) == true)
            .DistinctBy(entry => entry.Spec.Annotations.Name)
            .ToDictionary(entry => entry.Spec.Annotations.Name, entry => HeldTags.NoteOf(entry.Spec, entry.Tag));
        return new PinnedImages([.. warnings.SelectMany(texts => texts).Order(StringComparer.Ordinal)], [.. lookups])
        {
            Notes = notes,
        };
    }

    /// <summary>Leaves a service the image that it has when that is the wanted one, pinned by an earlier deployment or by another client.</summary>
    public static void Keep(ServiceSpec old, ServiceSpec next)
    {
        if (next.Task?.Container is not { PullPolicy: not PullPolicy.Never } container || old.Task?.Container is not { } former || !IsPinned(former, container.Image))
        {
            return;
        }

        container.Image = former.Image;
        if (old.Task.Placement is { Platforms.Count: > 0 } placement && next.Task.Placement is not { Platforms.Count: > 0 })
        {
            next.Task.Placement ??= new Placement();
            next.Task.Placement.Platforms.AddRange(placement.Platforms);
        }
    }

    private static List<string> WarningsOf(
        StoreView view, IGrouping<string, ServiceSpec> services, TagLookup? tag, string cause)
    {
        var image = services.Key;
        if (tag is not null && services.Any(tag.HasMovedFor))
        {
            throw UseCaseException.Precondition($"the tag {image} has moved, but its image cannot be "
                + $"read: {cause}; try again, or keep the deployed image with --resolve-image changed");
        }

        if (ImageReference.TryParse(image) is { Digest: not null })
        {
            return [$"image {image} is pinned, but its manifest cannot be read: {cause}"];
        }

        var effects = services.Select(spec => IsPinned(StoredContainer(view, spec), image)
            ? "keeps its digest, and was not checked for a new version"
            : "is not pinned to a digest, so nodes may run different versions");
        return [.. effects.Distinct().Select(effect => $"image {image} {effect}: {cause}")];
    }

    private static bool IsResolved(DeployStackRequest request, string image) =>
        request.Note?.ResolvedImages.Contains(image) == true
        && ImageReference.TryParse(image) is { Digest: not null }
        && !SwarmImage.IsNamedBy(image);

    private static ContainerSpec? StoredContainer(StoreView view, ServiceSpec spec) => view.FindByName<Service>(spec.Annotations?.Name ?? "")?.Spec.Task.Container;

    private static bool IsPinned(ContainerSpec? container, string image) => container?.Image.StartsWith($"{image}@", StringComparison.Ordinal) == true;

    private static bool MustAsk(DeployStackRequest request, StoreView view, ServiceSpec spec)
    {
        var container = spec.Task.Container;
        var isRegistryTag = ImageReference.TryParse(container.Image) is { Digest: null }
            && container.PullPolicy != PullPolicy.Never
            && ImagePins.MeantBy(view, container) is null;
        if (!isRegistryTag || request.ResolveImage is not (When.Always or When.Changed))
        {
            return false;
        }

        var followsTag = request.ResolveImage == When.Always && container.PullPolicy != PullPolicy.Missing;
        var storedTag = ImageReference.TryParse(StoredContainer(view, spec)?.Image ?? "")?.WithoutDigest;
        return followsTag || storedTag != container.Image || PulledTags.Has(view, request, container.Image);
    }
}

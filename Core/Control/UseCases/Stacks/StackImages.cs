using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;
using When = SwarmOrleans.Contracts.DeployStackRequest.Types.ResolveImage;

namespace SwarmOrleans.Control;

/// <summary>Asks an image's registry what the image is now.</summary>
/// <param name="image">Its name with a tag.</param>
/// <param name="registryAuth">The service's registry credentials; empty for none.</param>
/// <param name="cancellationToken">Cancels the operation.</param>
/// <returns>Its digest, and the platforms that it runs on.</returns>
/// <exception cref="UseCaseException">The registry does not say.</exception>
public delegate Task<(string Digest, IReadOnlyList<Platform> Platforms)> ImageResolver(string image, string registryAuth, CancellationToken cancellationToken);

/// <summary>Pins the images of a stack to what their registries have, so that all nodes run the same one.</summary>
internal static class StackImages
{
    private const int MaxConcurrency = 32;

    /// <summary>Pins them where the request asks for it. An image whose registry does not say keeps its tag, which each node resolves by itself.</summary>
    /// <returns>Why images were not pinned.</returns>
    public static async Task<IReadOnlyList<string>> PinAsync(this DeployStackRequest request, StoreView view, ImageResolver? resolve, TimeProvider time, CancellationToken cancellationToken)
    {
        var specs = request.Services.Append(request.OneOffService).OfType<ServiceSpec>();
        var images = specs.Where(s => s.Task?.Container is not null && MustAsk(request.ResolveImage, view, s)).ToLookup(s => s.Task.Container.Image);
        var timeout = request.ResolveTimeout is { Seconds: > 0 and < 3600 } given ? TimeSpan.FromSeconds(given.Seconds) : Timeout.InfiniteTimeSpan;
        var warnings = new ConcurrentBag<string>();
        await Parallel.ForEachAsync(images, new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancellationToken }, async (services, stop) =>
        {
            using var deadline = new CancellationTokenSource(timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, deadline.Token);
            try
            {
                var (digest, platforms) = await (resolve ?? throw UseCaseException.Precondition("image resolution is unavailable on this manager"))(
                    services.Key, services.First().Task.Container.PullOptions?.RegistryAuth ?? "", either.Token).WaitAsync(either.Token);
                foreach (var task in services.Select(s => s.Task))
                {
                    task.Container.Image = $"{services.Key}@{digest}";
                    task.Placement ??= new Placement();
                    task.Placement.Platforms.AddRange(task.Placement.Platforms.Count == 0 ? platforms : []);
                }
            }
            catch (Exception e) when (e is UseCaseException || (e is OperationCanceledException && deadline.IsCancellationRequested))
            {
                var cause = e is UseCaseException ? e.Message : $"the registry did not answer within {timeout.TotalSeconds} s";
                foreach (var isPinned in services.Select(s => IsPinned(StoredContainer(view, s), services.Key)).Distinct())
                {
                    warnings.Add($"image {services.Key} {(isPinned ? "keeps its digest, and was not checked for a new version" : "is not pinned to a digest, so nodes may run different versions")}: {cause}");
                }
            }
        });
        return [.. warnings.Order(StringComparer.Ordinal)];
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

    private static ContainerSpec? StoredContainer(StoreView view, ServiceSpec spec) => view.FindByName<Service>(spec.Annotations?.Name ?? "")?.Spec.Task.Container;

    private static bool IsPinned(ContainerSpec? container, string image) => container?.Image.StartsWith($"{image}@", StringComparison.Ordinal) == true;

    private static bool MustAsk(When when, StoreView view, ServiceSpec spec) => ImageReference.TryParse(spec.Task.Container.Image) is { Digest: null } && when switch
    {
        _ when spec.Task.Container.PullPolicy == PullPolicy.Never || ImagePins.MeantBy(view, spec.Task.Container) is not null => false,
        When.Always when spec.Task.Container.PullPolicy != PullPolicy.Missing => true,
        When.Always or When.Changed => ImageReference.TryParse(StoredContainer(view, spec)?.Image ?? "")?.WithoutDigest != spec.Task.Container.Image,
        _ => false,
    };
}

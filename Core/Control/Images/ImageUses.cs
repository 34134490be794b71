using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>The images that specs, revisions and releases name, in one view. Building it reads all services.</summary>
public sealed class ImageUses(StoreView view)
{
    private readonly ILookup<string, (string Name, string? Stack)> _services = view.All<Service>()
        .SelectMany(service => SpecsOf(view, service))
        .Concat(ReleaseFacts.KeptSpecs(view))
        .Concat(UpgradeFacts.KeptSpecs(view))
        .Concat(WalFacts.KeptSpecs(view))
        .Where(spec => spec.Task?.Container is not null)
        .Select(spec => (
            Key: KeyOf(spec.Task.Container.Image),
            User: (spec.Annotations.Name, RegistryCopies.StackOf(spec.Annotations))))
        .Distinct()
        .ToLookup(use => use.Key, use => use.User, StringComparer.Ordinal);

    /// <summary>Whether a service names the image, in any spelling.</summary>
    public bool Includes(string reference) => _services.Contains(KeyOf(reference)) || IsUsedCopy(reference);

    /// <summary>The names of the services that use a stored image.</summary>
    public IReadOnlyList<string> ServicesOf(StoredImage image)
    {
        var users = image.Origins.SelectMany(origin => _services[KeyOf(origin.Reference)])
            .Where(user => user.Stack == SwarmImage.StackOf(image.Name))
            .Concat(_services[KeyOf(SwarmImage.Prefix + image.Id)]);
        return [.. users.Select(user => user.Name).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Whether a service's own specs name the image. It reads an index.</summary>
    public static bool IsInSpec(StoreView view, StoredImage image) =>
        view.Services.HoldingKey(StoreKeys.UseOfImage(image.Id)).Count > 0;

    /// <summary>For a name in the store without a tag: whether an image of it is deployed, or about to be.</summary>
    public static bool IsDeployedName(StoreView view, string reference, DateTimeOffset now) =>
        SwarmImage.Of(reference) is { Tag: null, Digest: null } named
        && view.ImagesNamed(named.Name).Any(i => IsInSpec(view, i) || ImageRetention.AwaitsDeployment(i, now));

    /// <summary>Whether a task that has not ended on the node runs or prefetches the stored image.</summary>
    public static bool IsAssigned(StoreView view, string nodeId, string imageId)
    {
        return LiveTasksOf(view, nodeId)
            .Any(task => Means(task, task.Spec?.Container?.Image) || Means(task, task.Prefetch?.Image))
            || LiveTasksOf(view, nodeId).Any(task => Means(task, UpgradeFacts.NextImageOf(view, task)));

        bool Means(SwarmTask task, string? image) =>
            (SwarmImage.Of(image)?.Id ?? RegistryCopies.For(view, task, image)?.Id) == imageId;
    }

    /// <summary>The node's task with that ID and image, or without an ID those that prefetch the image.</summary>
    internal static IEnumerable<SwarmTask> TasksPulling(StoreView view, string nodeId, string image, string taskId) =>
        LiveTasksOf(view, nodeId).Where(task => taskId.Length == 0
            ? task.Prefetch?.Image == image || UpgradeFacts.NextImageOf(view, task) == image
            : task.Id == taskId && task.Spec?.Container?.Image == image);

    private static IEnumerable<SwarmTask> LiveTasksOf(StoreView view, string nodeId) =>
        view.Tasks.OfNode(nodeId).Where(task => task.Status?.State is >= TaskState.Assigned and <= TaskState.Running)
            .Concat(WalFacts.PullsOf(view, nodeId));

    // An engine has the digest as a tag.
    private bool IsUsedCopy(string reference) => SwarmImage.Of(reference) is { Tag: { } tag } named
        && view.FindImage(named with { Digest = tag.Replace('-', ':') }) is { } copy
        && ServicesOf(copy).Count > 0;

    private static IEnumerable<ServiceSpec> SpecsOf(StoreView view, Service service)
    {
        var revisions = view.Find<ServiceProgress>(service.Id)?.Revisions.Select(revision => revision.Spec) ?? [];
        return revisions.Append(service.Spec).Append(service.PreviousSpec).OfType<ServiceSpec>();
    }

    private static string KeyOf(string image) =>
        ImageReference.TryParse(SwarmImage.EngineNameOf(image)) is { } reference ? $"{reference.Registry}/{reference.Repository} {reference.Manifest}" : image;
}

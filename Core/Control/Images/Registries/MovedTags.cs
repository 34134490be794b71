using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>Finds the pinned images whose tag stands for another image by now (VOL-33).</summary>
public static class MovedTags
{
    private const int MaxConcurrency = 8;
    private const int MaxOutdated = 1000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromDays(1);

    /// <summary>Whether the daily check is due. A clock that was set back does not postpone it.</summary>
    public static bool IsDue(StoreView view, DateTimeOffset now)
    {
        var last = view.Cluster?.TagCheck?.CheckedAt?.ToDateTimeOffset() ?? DateTimeOffset.UnixEpoch;
        return (now - last).Duration() >= CheckInterval && view.All<Service>().Any(FollowsTag);
    }

    /// <summary>Checks the images of all services. One whose registry does not answer keeps its last result.</summary>
    public static async Task<TagCheck> CheckAsync(
        StoreView view, RegistryConnector connect, TimeProvider time, CancellationToken cancellationToken)
    {
        var specs = view.All<Service>().Where(FollowsTag).Select(service => service.Spec).ToList();
        var results = await CompareAsync(view, specs, connect, TimeSpan.FromSeconds(30), time, cancellationToken);
        var known = view.Cluster?.TagCheck?.OutdatedImages ?? [];
        var outdated = specs.Select(spec => spec.Task.Container.Image)
            .Where(image => results.GetValueOrDefault(image, known.Contains(image)))
            .Distinct()
            .Order(StringComparer.Ordinal);
        var now = time.GetUtcNow().ToTimestamp();
        return new TagCheck { CheckedAt = now, OutdatedImages = { outdated.Take(MaxOutdated) } };
    }

    /// <summary>One for each service whose tag had moved at the last check. Pure.</summary>
    public static IEnumerable<Symptom> ProblemsOf(StoreView view)
    {
        var outdated = view.Cluster?.TagCheck?.OutdatedImages.ToHashSet() ?? [];
        foreach (var service in outdated.Count > 0 ? view.All<Service>().Where(FollowsTag) : [])
        {
            if (outdated.Contains(service.Spec.Task.Container.Image))
            {
                var tag = TagOf(service.Spec);
                yield return new Symptom(
                    ProblemKinds.ImageOutdated,
                    Problem.Types.Severity.Advice,
                    ProblemObjects.Of(service),
                    $"the tag {tag} has moved, and its new image may have security fixes",
                    RemedyOf(service, tag));
            }
        }
    }

    /// <summary>Whether each pinned image is outdated. Those whose registry does not answer are left out.</summary>
    internal static async Task<IReadOnlyDictionary<string, bool>> CompareAsync(
        StoreView view,
        IEnumerable<ServiceSpec> specs,
        RegistryConnector connect,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var results = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency };
        options.CancellationToken = cancellationToken;
        var users = specs.DistinctBy(spec => (spec.Task.Container.Image, LoginOf(spec)));
        await Parallel.ForEachAsync(users, options, async (spec, stop) =>
        {
            using var deadline = new CancellationTokenSource(timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, deadline.Token);
            using var repository = connect(ImageReference.TryParse(TagOf(spec))!, LoginOf(spec));
            try
            {
                var tag = new TagLookup(view, stack: "", TagOf(spec), repository);
                results[spec.Task.Container.Image] = await tag.HasMovedAsync(spec, either.Token);
            }
            catch (Exception e) when (e is RegistryException || deadline.IsCancellationRequested)
            {
                // The image stays as it is in any case.
            }
        });
        return results;
    }

    // A digest in the files is the user's choice.
    private static bool FollowsTag(Service service)
    {
        var image = service.Spec.Task?.Container?.Image;
        var written = service.Spec.Annotations.Labels.GetValueOrDefault(Compose.Stacks.StackNames.ImageLabel, "");
        var isPinned = ImageReference.TryParse(image ?? "") is { Digest: not null } && !SwarmImage.IsNamedBy(image);
        var hasTag = written.Length > 0 || ImageReference.TryParse(image ?? "")?.Tag is not null;
        return !service.PendingDelete && isPinned && hasTag && !written.Contains('@', StringComparison.Ordinal);
    }

    private static string TagOf(ServiceSpec spec) => spec.Task.Container.Image.Split('@')[0];

    private static string LoginOf(ServiceSpec spec) => spec.Task.Container.PullOptions?.RegistryAuth ?? "";

    private static Remedy RemedyOf(Service service, string tag)
    {
        var stack = ProblemObjects.StackOf(service);
        if (service.Spec.Task.Project is { } project)
        {
            return Remedy.Manual(
                $"in its project's directory, run \"swarmctl compose -p {stack} up --pull always {project.Service}\"");
        }

        return stack.Length > 0
            ? Remedy.Manual($"run \"swarmctl stack deploy --resolve-image always -c FILE {stack}\"")
            : Remedy.Run("update it", $"service update {service.Spec.Annotations.Name} --image {tag}");
    }
}

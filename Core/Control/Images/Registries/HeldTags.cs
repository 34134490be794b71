using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Control.Images;

/// <summary>A service with data keeps its image until it is asked to follow its tag (VOL-33). Pure.</summary>
internal static class HeldTags
{
    /// <summary>Pins the specs of a request that keep their image.</summary>
    /// <returns>Those specs, by their tag.</returns>
    public static ILookup<string, ServiceSpec> Hold(StoreView view, DeployStackRequest request)
    {
        var held = new List<(string Tag, ServiceSpec Spec)>();
        var tagged = request.Services.Append(request.OneOffService).OfType<ServiceSpec>()
            .Where(spec => spec is { Annotations: not null, Task.Container: not null })
            .GroupBy(spec => spec.Task.Container.Image)
            .ToList();
        foreach (var users in tagged.Where(users => MayHold(view, request, users)))
        {
            var names = users.Select(spec => spec.Annotations.Name);
            var former = names.Select(name => RemovedServices.DataOf(view, request.Name, name)).ToList();
            var pins = former.ConvertAll(data => PinnedIn(data?.Service, users.Key));
            var haveData = users.Zip(former, HasData);

            // A dump or an init script often has the image of its database, and must not upgrade it.
            var holds = haveData.All(hasData => hasData) || former.Exists(data => IsDatabase(view, data));
            if (holds && pins.Find(pin => pin is not null) is { } shared)
            {
                foreach (var (spec, own) in users.Zip(pins))
                {
                    Pin(spec.Task, own ?? shared);
                    held.Add((users.Key, spec));
                }
            }
        }

        return held.ToLookup(entry => entry.Tag, entry => entry.Spec);
    }

    /// <summary>The line of the plan for a service whose held tag has moved.</summary>
    public static string NoteOf(ServiceSpec spec, string tag)
    {
        var command = spec.Task.Project is { } project
            ? $"compose up --pull always {project.Service}"
            : "stack deploy --resolve-image always";
        var cause = spec.Task.Container.Mounts.Count > 0 ? "it has data" : "it or its database has data";
        return $"{cause}, so it keeps its image although the tag {tag} has moved; \"{command}\" updates it";
    }

    private static bool MayHold(StoreView view, DeployStackRequest request, IGrouping<string, ServiceSpec> users) =>
        !request.FollowsAllTags
        && ImageReference.TryParse(users.Key) is { Digest: null }
        && !PulledTags.Has(view, request, users.Key)
        && users.All(spec => spec.Task.Container.PullPolicy is PullPolicy.Default or PullPolicy.Missing)
        && ImagePins.MeantBy(view, users.First().Task.Container) is null;

    // A named volume counts before its first write. A seeded one stands for a directory of the checkout.
    private static bool HasData(ServiceSpec spec, ServiceData? former)
    {
        var mounts = former?.Candidates ?? DataMounts.Of(spec.Task);
        return former?.Mounts.Any() == true || mounts.Any(IsNamedVolume);

        static bool IsNamedVolume(Mount mount) =>
            !LocalMounts.IsBind(mount.Source)
            && !AnonymousVolumes.IsAnonymous(mount)
            && mount.VolumeOptions?.Labels.ContainsKey(ShippedArchive.SourceLabel) != true;
    }

    private static bool IsDatabase(StoreView view, ServiceData? data)
    {
        if (data is null || !data.Mounts.Any())
        {
            return false;
        }

        var writers = view.Find<ServiceProgress>(data.Service.Id)?.DataWriters ?? [];
        return DatabaseSpecs.KindOf(data.Service.Spec.Task.Container) is not null
            || writers.Any(writer => writer.ServerVersion.Length > 0);
    }

    private static TaskSpec? PinnedIn(Service? service, string tag) =>
        service?.Spec.Task.Container?.Image.StartsWith($"{tag}@", StringComparison.Ordinal) == true
            ? service.Spec.Task
            : null;

    private static void Pin(TaskSpec task, TaskSpec former)
    {
        task.Container.Image = former.Container.Image;
        if (former.Placement is { Platforms.Count: > 0 } && task.Placement is not { Platforms.Count: > 0 })
        {
            task.Placement ??= new Placement();
            task.Placement.Platforms.AddRange(former.Placement.Platforms.Clone());
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// A service that is renamed in its file keeps running under its old name, unless the deployment prunes. Both would be
/// wanted, so no agent would keep the new one off the volume. Pure.
/// </summary>
public static class RenamedServices
{
    private const string ShareLabel = $"{SettingLabels.Prefix}share-volumes";

    /// <summary>
    /// Refuses a new service that writes a volume where a service does that is no longer in the files.
    /// </summary>
    /// <exception cref="UseCaseException">There is one.</exception>
    public static void Require(StoreView view, DeployStackRequest request)
    {
        var created = request.Services.Where(spec => view.FindByName<Service>(spec.Annotations.Name) is null).ToList();
        if (request.Prune || !created.Exists(IsSoleWriter))
        {
            return;
        }

        var listed = request.Services.Select(spec => spec.Annotations.Name)
            .Concat(request.RetainedServices)
            .ToHashSet();
        var orphans = view.All<Service>()
            .Where(service => StackLabels.BelongsTo(request.Name, service.Spec.Annotations))
            .Where(service => !listed.Contains(service.Spec.Annotations.Name) && IsWriting(view, service))
            .OrderBy(service => service.Spec.Annotations.Name, StringComparer.Ordinal);
        foreach (var orphan in orphans)
        {
            foreach (var spec in created.Where(IsSoleWriter))
            {
                if (SharedSource(spec, orphan.Spec) is { } source)
                {
                    var both = spec.Task.Project is null
                        ? $"allow both with the service label {ShareLabel}=true"
                        : "keep both by deploying their files together";
                    throw UseCaseException.Precondition(
                        $"service {spec.Annotations.Name} would write {VolumeNames.TitleOf(source)} beside "
                        + $"{orphan.Spec.Annotations.Name}, which is no longer in the files and still runs; "
                        + "remove that one with \"compose up --remove-orphans\" or \"stack deploy --prune\", "
                        + $"or {both}");
                }
            }
        }
    }

    /// <summary>
    /// The services that run the same command on one of its volumes.
    /// </summary>
    internal static IEnumerable<Twin> TwinsOf(StoreView view, Service service)
    {
        // "compose up" sets share-volumes by itself, so there it is no permission.
        var mayShare = service.Spec.Task is { Placement.ShareVolumes: true, Project: null };
        if (mayShare || service.IsJob() || !WrittenMounts(service.Spec).Any())
        {
            yield break;
        }

        var own = service.Spec.Task.Container;
        var names = WrittenMounts(service.Spec)
            .SelectMany(m => view.LocalVolumes.ClaimsOf(m.Source))
            .Select(c => c.Service);
        foreach (var other in names.Distinct().Select(view.FindByName<Service>).OfType<Service>())
        {
            var theirs = other.Spec.Task.Container;
            var isTwin = other.Id != service.Id
                && theirs is not null
                && RepositoryOf(theirs) == RepositoryOf(own)
                && theirs.Command.Equals(own.Command)
                && theirs.Args.Equals(own.Args);
            if (isTwin && IsWriting(view, other) && SharedSource(service.Spec, other.Spec) is { } source)
            {
                yield return new Twin(other, source);
            }
        }
    }

    private static string RepositoryOf(ContainerSpec container) =>
        ImageReference.TryParse(container.Image)?.Repository ?? container.Image;

    private static bool IsSoleWriter(ServiceSpec spec) =>
        !SpecFacts.IsJob(spec) && !AsksToShare(spec) && WrittenMounts(spec).Any();

    // A request still has its settings as labels, and "compose up" adds this one by itself.
    private static bool AsksToShare(ServiceSpec spec)
    {
        var hasLabel = bool.TryParse(spec.Annotations.Labels.GetValueOrDefault(ShareLabel), out var value) && value;
        return spec.Task?.Placement?.ShareVolumes == true || (hasLabel && spec.Task?.Project is null);
    }

    private static bool IsWriting(StoreView view, Service service)
    {
        return !service.PendingDelete
            && !service.IsJob()
            && view.Tasks.OfService(service.Id).Any(task => task.DesiredState <= TaskState.Running);
    }

    // A sidecar usually mounts the volume at a path of its own.
    private static string? SharedSource(ServiceSpec spec, ServiceSpec other)
    {
        var theirs = WrittenMounts(other).Select(mount => (mount.Source, mount.Target)).ToHashSet();
        return WrittenMounts(spec).FirstOrDefault(mount => theirs.Contains((mount.Source, mount.Target)))?.Source;
    }

    // A template can give each service or task a volume of its own.
    private static IEnumerable<Mount> WrittenMounts(ServiceSpec spec)
    {
        string[] ownNames = [".Service.", ".Task.Name", ".Task.ID"];
        return (spec.Task?.Container?.Mounts ?? [])
            .Where(mount => !mount.Readonly && LocalMounts.IsLocal(mount))
            .Where(mount => !Array.Exists(ownNames, name => mount.Source.Contains(name, StringComparison.Ordinal)));
    }
}

/// <summary>Another service with the same command on the same volume.</summary>
internal sealed record Twin(Service Service, string Volume)
{
    /// <summary>It runs an image's server on its usual directory. An older agent may have started both.</summary>
    public bool IsOnDatabase
    {
        get
        {
            var container = Service.Spec.Task.Container;
            var targets = container.Mounts.Where(mount => mount.Source == Volume).Select(mount => mount.Target);
            return DatabaseSpecs.MayRunServer(container)
                && DatabaseSpecs.DataVariableOf(container) is null
                && targets.Any(DatabaseKind.IsInAnyHome);
        }
    }

    public string Description => $"service {Service.Spec.Annotations.Name} runs the same command on "
        + $"{VolumeNames.TitleOf(Volume)}; two writers corrupt most databases";
}

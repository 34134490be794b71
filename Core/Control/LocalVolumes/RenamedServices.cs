using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>
/// A service that is renamed in its file keeps running under its old name, unless the deployment prunes. Both would be
/// wanted, so no agent would keep the new one off the volume. Pure.
/// </summary>
public static class RenamedServices
{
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
                    throw UseCaseException.Precondition(
                        $"service {spec.Annotations.Name} would write {VolumeLocation.TitleOf(source)} beside "
                        + $"{orphan.Spec.Annotations.Name}, which is no longer in the files and still runs; "
                        + "remove that one with \"compose up --remove-orphans\" or \"stack deploy --prune\", "
                        + "or allow both with the service label swarmorleans.share-volumes=true");
                }
            }
        }
    }

    /// <summary>
    /// Warnings for a service that is another one under a new name, as far as one service's request can tell.
    /// </summary>
    public static IEnumerable<string> WarningsOf(StoreView view, Service service)
    {
        if (!IsSoleWriter(service.Spec) || view.Find<Service>(service.Id) is not null)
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
            var isTwin = theirs?.Image == own.Image
                && theirs.Command.Equals(own.Command)
                && theirs.Args.Equals(own.Args);
            if (isTwin && IsWriting(view, other) && SharedSource(service.Spec, other.Spec) is { } source)
            {
                yield return $"service {other.Spec.Annotations.Name} runs the same command on "
                    + $"{VolumeLocation.TitleOf(source)}; two writers corrupt most databases";
            }
        }
    }

    private static bool IsSoleWriter(ServiceSpec spec) =>
        !Services.IsJob(spec) && spec.Task?.Placement?.ShareVolumes != true && WrittenMounts(spec).Any();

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

using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The data that a stack or single service has in no named volume, and loses with each task. Pure.</summary>
internal static class UnkeptData
{
    /// <summary>Outside a Compose project, each task has anonymous volumes of its own, as in Docker Swarm.</summary>
    /// <returns>Where the service has data in one; null if none is known.</returns>
    public static string? PathOf(Service service)
    {
        if (service.Spec is not { Replicated.Replicas: > 0, Task: { Project: null, OneOff: null } task }
            || task.Container is not { } container
            || task.Placement?.VolumeAffinity is VolumeAffinity.Prefer or VolumeAffinity.None)
        {
            return null;
        }

        return AnonymousPathOf(container) ?? UnmountedDatabaseOf(container);
    }

    private static string? AnonymousPathOf(ContainerSpec container) => container.Mounts
        .Where(mount => mount is { Type: Mount.Types.Type.Volume, Source: "", Readonly: false })
        .FirstOrDefault(mount => mount.VolumeOptions?.DriverConfig is null && !DataMounts.IsScratch(mount.Target))
        ?.Target;

    /// <summary>The problem in <c>status</c>.</summary>
    public static void Add(Assessment assessment, Service service)
    {
        if (PathOf(service) is not { } place)
        {
            return;
        }

        var path = AnonymousPathOf(service.Spec.Task.Container);
        var line = path is null ? "there" : $"with \"volumes: [NAME:{path}]\"";
        assessment.Add(new Symptom(
            ProblemKinds.AnonymousVolume,
            Problem.Types.Severity.Advice,
            ProblemObjects.Of(service),
            $"no named volume has {place}, so it has no backup, and each new task starts without its data",
            Remedy.Manual($"copy the data out, then mount a named volume {line}"),
            Remedy.Manual("if the data is disposable, set the deploy label swarmorleans.volume-affinity=prefer")));
    }

    // An image that derives from the official one may have its data elsewhere.
    private static string? UnmountedDatabaseOf(ContainerSpec container)
    {
        if (DatabaseSpecs.KindOf(container) is not { Home: { } home } kind)
        {
            return null;
        }

        var data = DatabaseSpecs.DataOf(container, kind);
        var isMounted = DatabaseSpecs.DataMountOf(container, kind, container.Mounts) is not null
            || DatabaseSpecs.HolderOf(container.Mounts, data ?? home) is not null;
        return isMounted ? null : data ?? $"the usual data directory in {home}";
    }
}

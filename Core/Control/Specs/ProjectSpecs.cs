using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Specs;

/// <summary>Completes the spec of a Compose service with what must survive its containers. Pure.</summary>
internal static class ProjectSpecs
{
    /// <summary>Names the anonymous volumes and the host of a spec that a deployment is about to store.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="spec">The resolved spec, which is modified.</param>
    /// <param name="stored">The deployed service; null for a new one.</param>
    /// <param name="renewsVolumes">It gets new anonymous volumes.</param>
    /// <param name="removed">The removed service whose ID and anonymous volumes a new one gets; null for none.</param>
    public static void Complete(
        StoreView view, ServiceSpec spec, Service? stored, bool renewsVolumes, Service? removed = null)
    {
        if (spec.Task is not { Project: { } project, Container: { } container })
        {
            return;
        }

        if (stored is { Spec.Task.Project: null } && !renewsVolumes && !ReplacesTasks(stored.Spec, spec))
        {
            // An upgrade restarts nothing.
            spec.Task.Project = null;
            return;
        }

        var former = (stored ?? removed)?.Spec.Task;
        project.VolumeRenewals = (former?.Project?.VolumeRenewals ?? 0) + (renewsVolumes ? 1u : 0);
        project.Returns = (former?.Project?.Returns ?? 0) + (removed is null ? 0 : 1u);
        foreach (var mount in container.Mounts.Where(m => m is { Type: Mount.Types.Type.Volume, Source.Length: 0 }))
        {
            AnonymousVolumes.Name(mount, project, AnonymousVolumes.FromFile);
        }

        // Agents correct these if the new image declares others.
        if (former?.Container is not null)
        {
            AnonymousVolumes.SetImageTargets(spec.Task, AnonymousVolumes.ImageTargetsOf(former.Container));
        }

        DefaultHostnames.Apply(view, spec, stored);
    }

    /// <summary>Gives the spec of an earlier release the host name and anonymous volumes of today.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="spec">The earlier spec, which is modified.</param>
    /// <param name="stored">The deployed service.</param>
    public static void Restore(StoreView view, ServiceSpec spec, Service stored)
    {
        if (stored.Spec.Task.Project is not { } project || spec.Task.Container is not { } container)
        {
            return;
        }

        if (spec.Task.Project is { HasDefaultHostname: true })
        {
            container.Hostname = "";
        }

        foreach (var mount in container.Mounts.Where(AnonymousVolumes.IsAnonymous))
        {
            mount.Source = "";
        }

        spec.Task.Project ??= project.Clone();
        AnonymousVolumes.SetImageTargets(spec.Task, []);
        Complete(view, spec, stored, renewsVolumes: false);
    }

    /// <summary>Sets the fields that follow from the rest of a spec, at every change of it.</summary>
    /// <param name="spec">The requested spec, which is modified.</param>
    /// <param name="stored">The current spec; null for a new service.</param>
    /// <param name="isDeployer">A name on the engine is outside a deployer's stack.</param>
    public static void Derive(ServiceSpec spec, ServiceSpec? stored, bool isDeployer)
    {
        if (spec.Task?.Project is not { } project)
        {
            return;
        }

        // An upgrade alone changes no spec.
        project.PrefersAnonymousVolumes = stored?.Task?.Project?.PrefersAnonymousVolumes == true;
        if (isDeployer)
        {
            project.ContainerName = stored?.Task?.Project?.ContainerName ?? "";
        }
    }

    private static bool ReplacesTasks(ServiceSpec stored, ServiceSpec next)
    {
        var task = new TaskSpec(next.Task) { Project = null };
        if (task.Placement is not null && task.Placement.Constraints.Equals(stored.Task.Placement?.Constraints))
        {
            task.Placement = stored.Task.Placement;
        }

        return !NormalSpec.Equal(stored.Task, task) || !NormalSpec.Equal(stored.Endpoint, next.Endpoint);
    }
}

using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Exec;

/// <summary>Derives the task of <c>swarmctl run</c> from a service. It has no service id, so no reconciler counts it and no load balancer lists it. Pure.</summary>
public static class OneOffPlanner
{
    /// <summary>The task. It stops at READY, so that the client can attach before the first output.</summary>
    /// <exception cref="UseCaseException">The service or the slot does not allow one.</exception>
    public static SwarmTask Plan(StoreView view, Service service, string? slot, ExecSpec run, string id)
    {
        var (spec, name) = (service.Spec, service.Spec.Annotations.Name);
        if (service.PendingDelete || spec.Task?.Container is null)
        {
            throw UseCaseException.Precondition($"service {name} {(service.PendingDelete ? "is being removed" : "has no container spec")}");
        }

        var number = slot is null ? 1 : ulong.TryParse(slot, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) ? parsed : 0;
        var peer = ExecTargets.StartedTasks(view, service, slot).FirstOrDefault();
        var isolated = Isolated(spec);
        var hasData = LocalMounts.Any(isolated);
        var isDeployed = service.Id.Length > 0;
        if (peer is null && (number == 0 || (hasData && isDeployed && service.IsPerNode())))
        {
            throw UseCaseException.Precondition($"cannot choose a node: service {name} has no running task{(slot is null ? "" : $" on {slot}")}");
        }

        if (!isDeployed && isolated.Container.Mounts.FirstOrDefault(IsNamedAfterServiceId) is { } mount)
        {
            throw UseCaseException.Precondition($"volume {mount.Source} has no name until service {name} is deployed");
        }

        // The scheduler finds a volume that the running task does not have yet.
        var followsPeer = peer is not null && hasData && (service.IsPerNode() || HasVolumesOf(peer, isolated));
        var task = new SwarmTask
        {
            Id = id,
            Annotations = new Annotations { Name = $"{name}.run.{id}" },
            ServiceAnnotations = spec.Annotations,
            Spec = isolated,

            // Without a running task, the scheduler follows the slot's claims.
            Slot = peer?.Slot ?? number,
            NodeId = peer is not null && (followsPeer || slot is not null) ? peer.NodeId : "",
            DesiredState = TaskState.Ready,

            // The output may be a database dump.
            LogDriver = new Driver { Name = "none" },
        };
        task.Spec.OneOff = new OneOffRun { ServiceId = service.Id, TerminalRows = run.Terminal?.Rows ?? 0, TerminalColumns = run.Terminal?.Columns ?? 0 };
        Override(task.Spec.Container, run);
        return task;
    }

    /// <summary>One warning for each volume that a placed task can write while another task uses it.</summary>
    public static IEnumerable<string> SharingWarnings(StoreView view, SwarmTask task)
    {
        var node = view.Find<Node>(task.NodeId)?.Description;
        var others = view.Tasks.OfNode(task.NodeId).Concat(view.Tasks.OfService(task.Spec.OneOff.ServiceId)).Where(t => t.Id != task.Id && t.NodeId.Length > 0 && !t.HasEnded()).ToList();
        return from mount in task.Spec.Container.Mounts
               where mount is { Readonly: false, Source.Length: > 0 } && (LocalMounts.IsLocal(mount) || mount.Type is Mount.Types.Type.Volume or Mount.Types.Type.Cluster)
               let source = LocalMounts.SourceOf(mount, task, node)
               let user = others.Find(t => (t.NodeId == task.NodeId || !LocalMounts.IsLocal(mount)) && t.Spec?.Container?.Mounts.Any(m => LocalMounts.SourceOf(m, t, node) == source) == true)
               where user is not null
               select $"this task shares the writable volume {source} with {DisplayNames.Of(user)}";
    }

    /// <summary>Gives a spec that is not frozen empty volumes in place of its service's anonymous ones.</summary>
    internal static void RenewAnonymousVolumes(TaskSpec spec)
    {
        foreach (var mount in spec.Container?.Mounts.Where(AnonymousVolumes.IsAnonymous).ToList() ?? [])
        {
            if (AnonymousVolumes.IsFromImage(mount))
            {
                // The engine creates it.
                spec.Container!.Mounts.Remove(mount);
            }
            else
            {
                mount.Source = "";
                mount.VolumeOptions.Labels.Remove(AnonymousVolumes.Label);
            }
        }
    }

    private static bool IsNamedAfterServiceId(Mount mount) =>
        mount.Source.Contains(".Service.ID", StringComparison.Ordinal);

    private static bool HasVolumesOf(SwarmTask peer, TaskSpec spec)
    {
        var mounted = peer.Spec.Container.Mounts.Select(mount => mount.Source).ToHashSet();
        return spec.Container.Mounts.Where(LocalMounts.IsLocal).All(mount => mounted.Contains(mount.Source));
    }

    // Without what attracts traffic (aliases, host name, labels for proxies) and what would keep it from running next to the service's own task.
    private static TaskSpec Isolated(ServiceSpec service)
    {
        var spec = service.Task.Clone();
        spec.Networks.Clear();
        spec.Networks.AddRange(service.Networks().Select(n => new NetworkAttachmentConfig { Target = n.Target, DriverAttachmentOpts = { n.DriverAttachmentOpts } }));
        spec.Container.Labels.Clear();
        (spec.Container.Hostname, spec.Container.Healthcheck, spec.LogDriver) = ("", new HealthConfig { Test = { "NONE" } }, null);
        if (spec.Project is { } project)
        {
            // As in Compose, a host name from the file stays.
            spec.Container.Hostname = project.HasDefaultHostname ? "" : service.Task.Container.Hostname;
            project.HasDefaultHostname = false;
            project.ContainerName = "";
        }

        RenewAnonymousVolumes(spec);
        spec.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        spec.Placement ??= new Placement();
        (spec.Placement.MaxReplicas, spec.Placement.VolumeAffinity) = (0, VolumeAffinity.Require);
        if (spec.Resources?.Reservations is { } reserved)
        {
            (reserved.NanoCpus, reserved.MemoryBytes) = (0, 0);
        }

        return spec;
    }

    private static void Override(ContainerSpec container, ExecSpec run)
    {
        if (run.HasEntrypoint)
        {
            container.Command.Clear();
            container.Command.Add(run.Entrypoint);
        }

        if (run.HasEntrypoint || run.Command.Count > 0)
        {
            container.Args.Clear();
            container.Args.AddRange(run.Command);
        }

        // A spec's environment is a template, but these values are literal.
        container.Env.AddRange(run.Env.Select(v => v.Replace("{{", "{{\"{{\"}}", StringComparison.Ordinal)));
        (container.Tty, container.OpenStdin) = (run.Terminal is not null, run.Stdin);
        container.User = run.User.Length > 0 ? run.User : container.User;
        container.Dir = run.Dir.Length > 0 ? run.Dir : container.Dir;
    }
}

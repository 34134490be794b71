using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads one service of a stack file into a spec.</summary>
/// <param name="stack">The stack's name.</param>
/// <param name="declared">Networks, volumes, secrets and configs of the file.</param>
/// <param name="files">Files that the service names.</param>
/// <param name="valueOf">Variables for those that are named without a value.</param>
internal sealed class ServiceReader(string stack, DeclaredObjects declared, StackDirectory files, Func<string, string?> valueOf)
{
    // Those of a single machine. They have no effect unless ProjectServiceReader reads them.
    private static readonly string[] Ignored =
    [
        "annotations", "attach", "blkio_config", "build", "cgroup", "cgroup_parent", "cgroupns_mode", "cpu_count", "cpu_percent", "cpu_period", "cpu_quota", "cpu_rt_period",
        "cpu_rt_runtime", "cpu_shares", "cpuset", "depends_on", "develop", "device_cgroup_rules", "devices", "domainname", "expose", "external_links", "gpus", "ipc", "label_file", "links",
        "mac_address", "mem_swappiness", "memswap_limit", "models", "network_mode", "oom_kill_disable", "pid", "platform", "post_start", "pre_start", "pre_stop", "privileged", "profiles",
        "provider", "pull_policy", "pull_refresh_after", "runtime", "security_opt", "shm_size", "storage_opt", "use_api_socket", "userns_mode", "uts", "volume_driver", "volumes_from",
    ];

    private readonly ContainerReader _containers = new(stack, declared, files, valueOf);
    private readonly ProjectServiceReader _project = new(stack, files);

    public ServiceSpec Read(string key, MapReader service)
    {
        if (!service.IsProject)
        {
            service.Refuse("extends", "not supported in stack files; merge files by repeating -c, or use \"swarmctl compose up\"");
            service.Refuse("volumes_from", "declare a top-level volume and mount it in each service");
            service.Refuse("volume_driver", "set the driver in the top-level volumes section");
        }

        var image = service.IsProject ? _project.ImageOf(key, service)
            : service.Text("image") is { Length: > 0 } given ? given
            : throw new StackFileException(service.Location, $"services.{key}: an image is required; stack deploy does not build images");
        var deploy = service.Map("deploy") ?? service.MapOf("deploy", new StackMap(service.Location, []));
        var limits = deploy.Map("resources");
        var name = StackNames.Service(stack, key, service.IsProject);
        var spec = new ServiceSpec
        {
            Annotations = StackNames.Annotations(stack, name, deploy.Pairs("labels")),
            Task = new TaskSpec
            {
                Container = _containers.Read(image, service),
                Placement = DeployReader.Placement(deploy),
                Resources = ResourceReader.Read(limits, service),
                Restart = DeployReader.Restart(deploy, service.Text("restart"), service),
                LogDriver = ReadLogging(service),
                Networks = { AttachmentReader.Read(key, service, declared) },
            },
            Update = DeployReader.Update(deploy.Map("update_config")),
            Rollback = DeployReader.Update(deploy.Map("rollback_config")),
            Endpoint = PortReader.Read(service, deploy),
        };
        spec.Task.Container.PidsLimit = ResourceReader.Processes(limits, service);
        limits?.End();
        spec.Annotations.Labels[StackNames.ImageLabel] = image;
        Routes.RenameSecrets(spec, declared.RouteSecretName);
        DeployReader.SetMode(spec, deploy, service.Whole("scale"));
        deploy.End();
        if (service.IsProject)
        {
            _project.Apply(key, spec, service);
        }

        service.Ignore("", Ignored);
        service.End();
        return spec;
    }

    private static Driver? ReadLogging(MapReader service)
    {
        if (service.Map("logging") is not { } logging)
        {
            return null;
        }

        var driver = new Driver { Name = logging.Text("driver") ?? "" };
        foreach (var (name, text) in logging.Pairs("options"))
        {
            driver.Options[name] = text ?? "";
        }

        logging.End();
        return driver;
    }
}

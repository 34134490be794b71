using SwarmOrleans.Compose.Building;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads the keys of a service that <c>compose up</c> honours and <c>stack deploy</c> ignores, and sets Compose's defaults.</summary>
internal sealed class ProjectServiceReader(string project, StackDirectory files)
{
    private const string VolumeAffinityLabel = $"{SettingLabels.Prefix}volume-affinity";
    private const string ShareVolumesLabel = $"{SettingLabels.Prefix}share-volumes";
    private const int LargestProfile = 1 << 20;

    /// <summary>The image of a service. Without one, it is the name that <c>docker compose build</c> gives it.</summary>
    public string ImageOf(string key, MapReader service)
    {
        var (image, build) = (service.Text("image"), service.Value("build"));
        if (string.IsNullOrEmpty(image) && build is null)
        {
            service.Unsupported(service.Has("provider") ? "provider" : throw new StackFileException(service.Location, $"services.{key}: an image or a build is required"));
        }

        return string.IsNullOrEmpty(image) ? BuildReader.DefaultImageOf(project, key) : image;
    }

    public void Apply(string key, ServiceSpec spec, MapReader service)
    {
        spec.Task.Project = new ProjectService
        {
            Project = project,
            Service = key,
            ContainerName = service.Text("container_name") ?? "",
        };
        var container = spec.Task.Container;
        container.HostAccess = HostAccessReader.Read(service);
        container.ShmSize = service.Parse("shm_size", Sizes.Parse);
        spec.DependsOn.AddRange(service.Named("depends_on").Select(d => ReadDependency(d.Name, service.MapOf($"depends_on.{d.Name}", d.Value))));
        service.Has("links");
        if (service.Text("runtime") is not (null or "" or "runc"))
        {
            service.Unsupported("runtime");
        }

        ReadImageOptions(spec.Task, service);
        ReadSecurityOptions(container, service);
        SetDefaults(spec);
        if (service.Value("entrypoint") is StackList { Items.Count: 0 })
        {
            // This is how the engine is told to clear the image's entrypoint.
            container.Command.Add("");
        }

        if (service.Text("network_mode") is "host" or "none" && spec.Endpoint.Ports.Count > 0)
        {
            service.Warnings.Note(service.Value("ports")!.Location, "ports: not published with this network_mode, as in Compose");
            spec.Endpoint.Ports.Clear();
        }
    }

    private static void SetDefaults(ServiceSpec spec)
    {
        var container = spec.Task.Container;
        spec.Task.Restart ??= new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        spec.Annotations.Labels.TryAdd(VolumeAffinityLabel, "require");
        spec.Annotations.Labels.TryAdd(ShareVolumesLabel, "true");
        if (container.Mounts.Any(DockerSocketMount.Matches))
        {
            spec.Annotations.Labels.TryAdd(DockerSocketMount.Label, "engine");
        }

        // Agents expand templates in variables; Compose has none.
        for (var i = 0; i < container.Env.Count; i++)
        {
            container.Env[i] = container.Env[i].Replace("{{", "{{\"{{\"}}", StringComparison.Ordinal);
        }
    }

    private static void ReadImageOptions(TaskSpec task, MapReader service)
    {
        if (service.Text("pull_policy") is "daily" or "weekly" or "refresh" or ['e', 'v', 'e', 'r', 'y', '_', ..] || (service.Text("pull_policy") is "build" && service.Value("build") is null))
        {
            service.Unsupported("pull_policy");
        }
        else if (service.Text("pull_policy") is { Length: > 0 } and not "build")
        {
            task.Container.PullPolicy = service.Parse("pull_policy", PullPolicies.Parse);
        }

        if (service.Text("platform") is { Length: > 0 } platform)
        {
            task.Placement.Platforms.Add(platform.Split('/') switch
            {
                [var os, var architecture, ..] => new Platform { Os = os, Architecture = architecture },
                ["linux" or "windows"] => new Platform { Os = platform },
                _ => new Platform { Os = "linux", Architecture = platform },
            });
        }
    }

    private ServiceDependency ReadDependency(string name, MapReader map)
    {
        var dependency = new ServiceDependency
        {
            Service = ProjectNames.Service(project, name),
            Condition = map.Parse("condition", Dependencies.ConditionOf),
            Optional = map.Flag("required") == false,
        };
        map.Flag("restart");
        map.End();
        return dependency;
    }

    private void ReadSecurityOptions(ContainerSpec container, MapReader service)
    {
        foreach (var option in service.List("security_opt"))
        {
            try
            {
                SecurityOptions.Apply(container.Privileges, "security_opt", service.TextOf("security_opt", option), path => files.Read(path, LargestProfile));
            }
            catch (Exception e) when (e is InvalidValueException or IOException or UnauthorizedAccessException)
            {
                throw new StackFileException(option.Location, $"{e.Message} (--ignore security_opt deploys without it)");
            }
        }
    }
}

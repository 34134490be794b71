using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Maps a container's volumes, bind mounts and files.</summary>
/// <param name="project">Gets the declarations.</param>
/// <param name="appHostDirectory">Paths in its parent directory are the application's, and others the node's.</param>
/// <param name="outputDirectory">The directory of the Compose file.</param>
internal sealed class ServiceFiles(ComposeProject project, string appHostDirectory, string outputDirectory)
{
    public JsonArray MountsOf(IResource resource) => [.. resource.Annotations.OfType<ContainerMountAnnotation>().Select(mount =>
    {
        var isBind = mount.Type == ContainerMountType.BindMount;
        var entry = new JsonObject { ["type"] = isBind ? "bind" : "volume", ["source"] = isBind ? PathOf(mount.Source!) : VolumeOf(resource, mount), ["target"] = ComposeProject.Escape(mount.Target) };
        if (mount.IsReadOnly)
        {
            entry["read_only"] = true;
        }

        return entry;
    })];

    public async Task<JsonArray> ConfigsOfAsync(IResource resource, IServiceProvider services, CancellationToken cancellationToken)
    {
        var configs = new JsonArray();
        foreach (var annotation in resource.Annotations.OfType<ContainerFileSystemCallbackAnnotation>())
        {
            foreach (var item in await annotation.Callback(new ContainerFileSystemCallbackContext { Model = resource, Services = services }, cancellationToken))
            {
                Add(item, annotation.DestinationPath.TrimEnd('/'), annotation.DefaultOwner ?? 0, annotation.DefaultGroup ?? 0);
            }

            void Add(ContainerFileSystemItem item, string directory, int owner, int group)
            {
                var target = $"{directory}/{item.Name}";
                (owner, group) = (item.Owner ?? owner, item.Group ?? group);
                if (item is not ContainerFileBase file)
                {
                    (item as ContainerDirectory)?.Entries.ToList().ForEach(child => Add(child, target, owner, group));
                    return;
                }

                var source = file.SourcePath is { } path ? new JsonObject { ["file"] = PathOf(path) } : new JsonObject { ["content"] = ComposeProject.Escape(file.Contents ?? "") };
                var mode = item.Mode != 0 ? (int)item.Mode : 0b110_110_110 & ~(int)(annotation.Umask ?? (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite));
                configs.Add(new JsonObject
                {
                    ["source"] = project.Declare(project.Configs, ServiceEndpoints.NameOf(resource) + target, source),
                    ["target"] = ComposeProject.Escape(target),
                    ["uid"] = $"{owner}",
                    ["gid"] = $"{group}",
                    ["mode"] = $"0{Convert.ToString(mode, 8)}",
                });
            }
        }

        return configs;
    }

    // A relative path makes compose up ship the files.
    private string PathOf(string path) => ComposeProject.Escape(Path.GetRelativePath(Path.Combine(appHostDirectory, ".."), path) is ['.', '.', ..] or ['/', ..]
        ? path
        : $"./{Path.GetRelativePath(outputDirectory, path).Replace('\\', '/')}");

    // Generated names contain a hash of the app host, and a changed one would be an empty volume.
    private string VolumeOf(IResource resource, ContainerMountAnnotation mount)
    {
        var name = mount.Source is { } source ? Regex.Replace(source, $"^.+-[0-9a-f]{{10}}-(?={Regex.Escape(resource.Name)}-)", "") : resource.Name + mount.Target;
        return project.Declare(project.Volumes, name, []);
    }
}

using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>A bind mount of a project's service, or the mount of a volume that binds a directory of its node.</summary>
/// <param name="Service">The spec that has the mount.</param>
/// <param name="Mount">The mount in that spec.</param>
/// <param name="Source">The absolute source.</param>
/// <param name="Name">The source relative to the project if it belongs to it; otherwise absolute.</param>
/// <param name="Type">What the source is on the client's machine.</param>
internal sealed record BindMount(ServiceSpec Service, Mount Mount, string Source, string Name, SourceType Type)
{
    // Every node has its own, and a task wants that of its node.
    private static readonly string[] SystemPaths = ["/etc/localtime", "/etc/timezone", "/etc/machine-id", "/usr/share/zoneinfo", "/lib/modules", "/proc", "/sys", "/dev"];

    public bool IsOfProject => Name[0] == '.';

    public bool IsVolume { get; } = Mount.Type == Mount.Types.Type.Volume;

    public bool IsWritableDirectory => !Mount.Readonly && Type is SourceType.Directory or SourceType.Missing;

    /// <summary>An absolute source inside the project directory, as with <c>${PWD}</c>, belongs to the project if it exists at the first deployment.</summary>
    public static List<BindMount> Of(Project project, MountRecord record, IProjectFiles files)
    {
        var relative = project.RelativeSources.ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from service in project.Stack.Services
               from mount in service.Task.Container.Mounts
               where mount.Type == Mount.Types.Type.Bind && !DockerSocketMount.Matches(mount)
               let source = Path.TrimEndingDirectorySeparator(mount.Source)
               where relative.Contains(source) || !SystemPaths.Any(p => IsWithin(source, p))
               let name = RelativeName(project.Directory, source)
               let type = relative.Contains(source) || IsWithin(source, project.Directory) ? files.TypeOf(source) : SourceType.Missing
               let isOwn = relative.Contains(source) || record[name] is not null || (type != SourceType.Missing && record[source] is null)
               select new BindMount(service, mount, source, isOwn ? name : source, type),

            // The engine resolves such a volume's path, so it is always one of the node.
            .. from service in project.Stack.Services
               from mount in service.Task.Container.Mounts
               let source = LocalMounts.BoundDirectoryOf(mount) is { } path ? ProjectPaths.CleanTarget(path) : null
               where source is not null && !SystemPaths.Any(p => IsWithin(source, p))
               select new BindMount(service, mount, source, source, SourceType.Missing),
        ];
    }

    public static bool IsWithin(string path, string directory) =>
        $"{ProjectPaths.WithSlashes(path)}/".StartsWith($"{ProjectPaths.WithSlashes(directory)}/", StringComparison.Ordinal);

    public bool Overlaps(BindMount other) => IsWithin(Source, other.Source) || IsWithin(other.Source, Source);

    public MountException Refusal(string reason) => new($"cannot mount {Name} in service {Service.Annotations.Name}: {reason}");

    public static string RelativeName(string directory, string source) =>
        ProjectPaths.NameOf(Path.GetRelativePath(directory, source), Path.DirectorySeparatorChar);
}

/// <summary>A bind mount cannot be deployed without risk to its data.</summary>
internal sealed class MountException(string message) : Exception(message);

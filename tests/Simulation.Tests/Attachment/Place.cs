using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>Where the program of a service looks for its rows.</summary>
/// <param name="Source">The volume or host path of its only mount; null without one.</param>
/// <param name="Target">The path of that mount in the container.</param>
/// <param name="DataDirectory">Its PGDATA; null for none.</param>
/// <param name="IsAnonymous">The file gives the volume no name.</param>
internal sealed record Place(string? Source, string Target, string? DataDirectory, bool IsAnonymous)
{
    public const string DataVariable = "PGDATA=";

    /// <summary>The way from the mount to the rows; null if they end with the container.</summary>
    public string? Directory => Source is null ? null : DirectoryOf(Target, DataDirectory);

    /// <summary>What a command calls its volume.</summary>
    public string? Name => IsAnonymous ? Target : Source;

    public static Place Of(Service service) => Of(new SwarmTask
    {
        ServiceId = service.Id,
        ServiceAnnotations = service.Spec.Annotations,
        Spec = service.Spec.Task,
        Slot = 1,
    });

    public static Place Of(SwarmTask task)
    {
        var container = task.Spec.Container;
        var variable = container.Env.SingleOrDefault(v => v.StartsWith(DataVariable, StringComparison.Ordinal));
        var directory = variable?[DataVariable.Length..];
        if (container.Mounts.SingleOrDefault() is not { } mount)
        {
            return new Place(null, "", directory, IsAnonymous: false);
        }

        var source = LocalMounts.SourceOf(mount, task, null);
        return new Place(source, mount.Target, directory, AnonymousVolumes.IsAnonymous(mount));
    }

    public static string? DirectoryOf(string target, string? dataDirectory)
    {
        var path = dataDirectory ?? target;
        return path.StartsWith(target, StringComparison.Ordinal) ? path[target.Length..] : null;
    }

    public bool HasFilesOf(Place other) => Source == other.Source && Directory == other.Directory;
}

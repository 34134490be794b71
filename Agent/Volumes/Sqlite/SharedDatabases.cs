using Docker.DotNet;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Finds what would keep a task's commits from being saved (BAK-133). A WAL can be applied to a SQLite file that is
/// bound alone only while no other container has that file open.
/// </summary>
internal static class SharedDatabases
{
    private const string ServiceLabel = "com.docker.swarm.service.id";

    /// <param name="client">The engine.</param>
    /// <param name="task">A task that is to start beside its own service, or to stop beside another.</param>
    /// <param name="isOfOwnService">Whether the rival is a container of the task's service, or of any other.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The refusal; null if no such container runs.</returns>
    public static async Task<string?> FindRivalAsync(
        DockerClient client, SwarmTask task, bool isOfOwnService, CancellationToken cancellationToken)
    {
        var files = task.Spec.Container.Mounts
            .Where(mount => mount is { Type: Mount.Types.Type.Bind, Readonly: false } && task.Spec.OneOff is null)
            .Select(mount => LocalMounts.Normalize(mount.Source))
            .Where(SqliteFiles.UsesWal);
        foreach (var file in files)
        {
            var rival = (await MountingContainers.ListAsync(client, file, cancellationToken))
                .Where(container => container.State is "running" or "paused")
                .Where(container => MountingContainers.Writes(container, file))
                .Where(container => container.TaskId() != task.Id)
                .FirstOrDefault(other => isOfOwnService == (LabelOf(other.Labels, ServiceLabel) == task.ServiceId));
            if (rival is not null)
            {
                return $"container {rival.Names?.FirstOrDefault()?.TrimStart('/')} also has the SQLite file {file} "
                    + "open, with a WAL of its own, so commits would be lost; stop that container's service, "
                    + "and bind the file's directory instead";
            }
        }

        return null;
    }

    private static string? LabelOf(IDictionary<string, string>? labels, string name) =>
        labels?.TryGetValue(name, out var value) == true ? value : null;
}

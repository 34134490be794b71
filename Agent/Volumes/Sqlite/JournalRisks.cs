using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Finds what would keep the WAL of a SQLite file that is bound alone from being applied (BAK-133), while a refusal
/// still costs nothing. Each method returns the refusal, or null.
/// </summary>
internal static class JournalRisks
{
    private const string ServiceLabel = "com.docker.swarm.service.id";
    private const string Advice = "bind the file's directory instead";

    /// <summary>For a task that is to start. Its writes would change the file under another container's WAL.</summary>
    public static async Task<string?> OfStartAsync(
        DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        foreach (var file in BoundDatabases.WrittenPathsOf(task).Where(SqliteFiles.MayBe))
        {
            var rivals = (await ListWritersAsync(client, file, cancellationToken))
                .Where(other => other.TaskId() != task.Id);
            if (await FindRivalAsync(client, file, rivals, cancellationToken) is { } rival)
            {
                return rival;
            }
        }

        return null;
    }

    /// <summary>For a running task that is to stop for its successor.</summary>
    public static async Task<string?> OfStopAsync(
        DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        foreach (var file in BoundDatabases.WrittenPathsOf(task).Where(SqliteFiles.MayBe))
        {
            var writers = await ListWritersAsync(client, file, cancellationToken);
            var rivals = writers.Where(other => other.TaskId() != task.Id && !IsOfService(other, task));
            var risk = await FindRivalAsync(client, file, rivals, cancellationToken);
            if (risk is null && writers.Find(writer => writer.TaskId() == task.Id) is { } own)
            {
                risk = await FindOnHostAsync(JournalsOf(client, own), file, cancellationToken);
            }

            if (risk is not null)
            {
                return risk;
            }
        }

        return null;
    }

    private static async Task<string?> FindRivalAsync(
        DockerClient client,
        string file,
        IEnumerable<ContainerListResponse> others,
        CancellationToken cancellationToken)
    {
        foreach (var other in others)
        {
            var journals = JournalsOf(client, other);
            if (MountOf(journals, file) is { } mount && await journals.HasOwnWalAsync(mount, cancellationToken))
            {
                return $"container {other.Names?.FirstOrDefault()?.TrimStart('/')} also has the SQLite file {file} "
                    + "open, with a WAL of its own, so commits would be lost; stop that container's service, "
                    + $"and {Advice}";
            }
        }

        return null;
    }

    private static async Task<string?> FindOnHostAsync(
        ContainerJournals journals, string file, CancellationToken cancellationToken)
    {
        if (MountOf(journals, file) is not { } mount || !await journals.HasOwnWalAsync(mount, cancellationToken))
        {
            return null;
        }

        if (journals.AreInMemory(mount))
        {
            return $"the WAL of the SQLite file {file} is in a tmpfs, so commits would be lost; "
                + $"have the application close the file, stop its service, and {Advice}";
        }

        var database = VolumeFiles.RealPath(file) ?? file;
        var wal = SqliteFiles.WalOf(database);
        if (SqliteFiles.IsWalInUse(database))
        {
            return $"a program on the host also has the SQLite file {file} open, with a WAL of its own, "
                + $"so commits would be lost; close it, or {Advice}";
        }

        if (SqliteFiles.IsJournal(wal))
        {
            return $"a program on the host has left a second WAL of the SQLite file {file}, so commits would be lost; "
                + $"move {wal} away, and {Advice}";
        }

        // The WAL is copied to the host, and the file then grows by at most as much.
        var needed = 2 * await journals.MeasureWalAsync(mount, cancellationToken);
        return FileSystemUsage.Of(database)?.FreeBytes < needed
            ? $"the disk of the SQLite file {file} has no room for the commits in its WAL; free some, or {Advice}"
            : null;
    }

    private static async Task<List<ContainerListResponse>> ListWritersAsync(
        DockerClient client, string file, CancellationToken cancellationToken) =>
    [
        .. (await MountingContainers.ListAsync(client, file, cancellationToken))
            .Where(container => container.State is "running" or "paused")
            .Where(container => MountingContainers.Writes(container, file)),
    ];

    private static ContainerJournals JournalsOf(DockerClient client, ContainerListResponse container) =>
        new(client, container.ID, container.Mounts ?? []);

    private static MountPoint? MountOf(ContainerJournals journals, string file) =>
        journals.Databases.FirstOrDefault(mount => LocalMounts.Normalize(mount.Source) == file);

    private static bool IsOfService(ContainerListResponse container, SwarmTask task) =>
        container.Labels?.TryGetValue(ServiceLabel, out var id) == true && id == task.ServiceId;
}

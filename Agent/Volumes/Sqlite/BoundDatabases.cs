using System.Formats.Tar;
using System.Globalization;
using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Saves the commits of a SQLite file that is bound without its directory (BAK-133). Its journal is then in the
/// container's own layer, which no backup reads, and which ends with the container.
/// </summary>
internal static class BoundDatabases
{
    /// <summary>The writable bind mounts of a container whose source is a SQLite file.</summary>
    public static IEnumerable<MountPoint> Of(ContainerInspectResponse container) =>
        (container.Mounts ?? []).Where(mount => mount is { RW: true, Type: "bind" } && SqliteFiles.Is(mount.Source));

    /// <summary>Applies the journal of a paused container to a copy of its database.</summary>
    /// <returns>False if the container has none.</returns>
    /// <exception cref="BackupException">The copy cannot take it.</exception>
    public static async Task<bool> CompleteCopyAsync(
        DockerClient client, string containerId, MountPoint mount, string copy, CancellationToken cancellationToken)
    {
        if (await FetchJournalAsync(client, containerId, mount, copy, cancellationToken) is not { } journal)
        {
            return false;
        }

        try
        {
            SqliteFiles.Apply(copy, journal);
            return true;
        }
        catch (UnusableDatabaseException e)
        {
            throw new BackupException(
                $"cannot apply the journal of {mount.Source} to its copy: {e.Message}; bind its directory instead");
        }
    }

    /// <summary>Applies the journals of a container that has ended to the files on the host.</summary>
    /// <exception cref="TaskException">A later attempt may succeed, so the container must stay.</exception>
    public static async Task KeepCommitsAsync(
        DockerClient client, ContainerInspectResponse container, CancellationToken cancellationToken)
    {
        if (container.State is not { Running: false, Status: "exited" } state)
        {
            return;
        }

        foreach (var mount in Of(container).Where(mount => !BindsJournal(container, mount)))
        {
            try
            {
                var endedAt = DateTimeOffset.Parse(state.FinishedAt, CultureInfo.InvariantCulture);
                await KeepCommitsAsync(client, container.ID, mount, endedAt, cancellationToken);
            }
            catch (UnusableDatabaseException)
            {
                // Another program has the database open, or it is damaged. The journal stays in the container.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new TaskException(
                    $"cannot save the last commits of {mount.Source}: {e.Message}", isTemporary: true, inner: e);
            }
        }
    }

    private static bool BindsJournal(ContainerInspectResponse container, MountPoint database) =>
        container.Mounts!.Any(mount => SqliteFiles.JournalsOf(database.Destination).Contains(mount.Destination));

    private static async Task KeepCommitsAsync(
        DockerClient client,
        string containerId,
        MountPoint mount,
        DateTimeOffset endedAt,
        CancellationToken cancellationToken)
    {
        var database = VolumeFiles.RealPath(mount.Source) ?? mount.Source;

        // An earlier attempt may have been cut off, with a part of the journal applied.
        if (SqliteFiles.JournalsOf(database).Any(File.Exists))
        {
            SqliteFiles.Recover(database);
            return;
        }

        // A journal fits only the content that it was written for.
        var hasChanged = FileTrees.LastChangeOf(database) > (endedAt - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        if (!hasChanged && await FetchJournalAsync(client, containerId, mount, database, cancellationToken) is { } path)
        {
            SqliteFiles.Apply(database, path);
        }
    }

    // Puts it beside a database, and returns its path; null if the container has none.
    private static async Task<string?> FetchJournalAsync(
        DockerClient client, string containerId, MountPoint mount, string database, CancellationToken cancellationToken)
    {
        var places = SqliteFiles.JournalsOf(mount.Destination).Zip(SqliteFiles.JournalsOf(database));
        foreach (var (inside, beside) in places)
        {
            if (await Errors.TranslateAsync(() => FetchAsync(client, containerId, inside, beside, cancellationToken)))
            {
                return beside;
            }
        }

        return null;
    }

    private static async Task<bool> FetchAsync(
        DockerClient client, string containerId, string path, string destination, CancellationToken cancellationToken)
    {
        try
        {
            var parameters = new ContainerPathStatParameters { Path = path };
            var found = await client.Containers.GetArchiveFromContainerAsync(
                containerId, parameters, statOnly: false, cancellationToken);
            await using var archive = EngineArchives.Read(found);
            var entry = await archive.GetNextEntryAsync(copyData: false, cancellationToken);
            if (entry is not { EntryType: TarEntryType.RegularFile, Length: > 0, DataStream: { } content })
            {
                return false;
            }

            await SqliteFiles.WriteJournalAsync(destination, content, cancellationToken);
            return true;
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
    }
}

using System.Formats.Tar;
using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The journals that a container has beside the SQLite files that it binds alone.</summary>
internal sealed class ContainerJournals(DockerClient client, string id, IList<MountPoint> mounts)
{
    public ContainerJournals(DockerClient client, ContainerInspectResponse container)
        : this(client, container.ID, container.Mounts ?? [])
    {
    }

    /// <summary>Its writable bind mounts of a file that may be a SQLite database.</summary>
    public IEnumerable<MountPoint> Databases =>
        mounts.Where(mount => mount is { RW: true, Type: "bind" } && SqliteFiles.MayBe(mount.Source));

    /// <summary>The engine copies single files only while it can mount all that the container binds.</summary>
    public bool HasAllSources => mounts.All(mount => mount.Type != "bind" || Path.Exists(mount.Source));

    /// <summary>Whether the database's journals are in a bind mount or a named volume, which outlive it.</summary>
    public bool AreKept(MountPoint database) =>
        PlaceOf(database) is { Type: "bind" } or { Type: "volume", Name.Length: not 64 }
        || mounts.Any(mount => SqliteFiles.JournalsOf(database.Destination).Contains(mount.Destination));

    /// <summary>Whether they are in a tmpfs, which the engine cannot read, and which ends with the process.</summary>
    public bool AreInMemory(MountPoint database) => PlaceOf(database) is { Type: "tmpfs" } && !AreKept(database);

    /// <summary>Whether the database has a WAL that nobody outside of the container finds beside the file.</summary>
    public async Task<bool> HasOwnWalAsync(MountPoint database, CancellationToken cancellationToken) =>
        !AreKept(database)
        && (SqliteFiles.UsesWal(database.Source) ?? await MeasureWalAsync(database, cancellationToken) is not null);

    /// <summary>The size of the database's WAL; null if the engine finds none.</summary>
    public Task<long?> MeasureWalAsync(MountPoint database, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(async () => HasAllSources
            ? (await GetAsync(SqliteFiles.WalOf(database.Destination), statOnly: true, cancellationToken))?.Stat.Size
            : null);

    /// <summary>Offers each journal of the database to <paramref name="save"/>, with its suffix.</summary>
    /// <returns>The entry of the one that it has taken; null for none.</returns>
    public async Task<TarEntry?> ReadAsync(
        MountPoint database, Func<string, Stream, Task<bool>> save, CancellationToken cancellationToken)
    {
        var paths = SqliteFiles.JournalsOf(database.Destination);
        if (!HasAllSources && PlaceOf(database) is { Type: "bind" or "volume" } place)
        {
            var file = VolumeFiles.RealPath(place.Source) + database.Destination[place.Destination.Length..];
            return await ReadOnHostAsync(file, save);
        }

        if (!HasAllSources)
        {
            var layers = await Errors.TranslateAsync(
                () => client.Containers.ExportContainerAsync(id, cancellationToken), isRepeated: true);
            return await SearchAsync(new ContainerArchiveResponse { Stream = layers }, "/");
        }

        foreach (var path in paths)
        {
            var found = await Errors.TranslateAsync(
                () => GetAsync(path, statOnly: false, cancellationToken), isRepeated: true);
            if (found is not null && await SearchAsync(found, Path.GetDirectoryName(path)!) is { } entry)
            {
                return entry;
            }
        }

        return null;

        async Task<TarEntry?> SearchAsync(ContainerArchiveResponse found, string directory)
        {
            await using var archive = EngineArchives.Read(found);
            while (await archive.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
            {
                var path = Path.Join(directory, entry.Name);
                if (paths.Contains(path)
                    && entry is { EntryType: TarEntryType.RegularFile, Length: > 0, DataStream: { } content }
                    && await save(path[database.Destination.Length..], content))
                {
                    return entry;
                }
            }

            return null;
        }
    }

    /// <summary>Empties a journal that has been read, so that a restart does not apply it to later content.</summary>
    public async Task EmptyAsync(MountPoint database, TarEntry journal, CancellationToken cancellationToken)
    {
        using var archive = new MemoryStream();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            var empty = new PaxTarEntry(TarEntryType.RegularFile, Path.GetFileName(journal.Name))
            {
                Mode = journal.Mode,
                Uid = journal.Uid,
                Gid = journal.Gid,
            };
            await writer.WriteEntryAsync(empty, cancellationToken);
        }

        archive.Position = 0;
        var parameters = new CopyToContainerParameters { Path = Path.GetDirectoryName(database.Destination)! };
        await Errors.TranslateAsync(
            () => client.Containers.ExtractArchiveToContainerAsync(id, parameters, archive, cancellationToken),
            isRepeated: true);
    }

    // A link must not lead out of the mount.
    private static async Task<TarEntry?> ReadOnHostAsync(string file, Func<string, Stream, Task<bool>> save)
    {
        var path = Array.Find(
            SqliteFiles.JournalsOf(file), path => VolumeFiles.RealPath(path) == path && SqliteFiles.IsJournal(path));
        if (path is null)
        {
            return null;
        }

        await using var content = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return await save(path[file.Length..], content) ? new PaxTarEntry(TarEntryType.RegularFile, path) : null;
    }

    // The mount that has the database's directory; null for the container's layer.
    private MountPoint? PlaceOf(MountPoint database) => mounts
        .Where(mount => mount != database && DatabaseSpecs.IsWithin(database.Destination, mount.Destination))
        .MaxBy(mount => mount.Destination.Length);

    private async Task<ContainerArchiveResponse?> GetAsync(
        string path, bool statOnly, CancellationToken cancellationToken)
    {
        try
        {
            var parameters = new ContainerPathStatParameters { Path = path };
            return await client.Containers.GetArchiveFromContainerAsync(id, parameters, statOnly, cancellationToken);
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}

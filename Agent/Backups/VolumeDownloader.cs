using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Restores snapshots into staging volumes.</summary>
internal sealed class VolumeDownloader(VolumeAccess volumes)
{
    private readonly KeyedGate _verifications = new();

    /// <summary>Replays points in time.</summary>
    public PostgresTools? Tools { get; init; }

    /// <summary>Restores a snapshot, which compares its checksums, and removes it again.</summary>
    public Task VerifyAsync(BackupCommand command, IRepository repository, CancellationToken cancellationToken)
    {
        var item = command.Items[0];
        var key = $"verify/{item.Volume}";
        return _verifications.RunAsync(
            key, () => volumes.StageAsync(key, RestoreAsync, cancellationToken), cancellationToken);

        async Task RestoreAsync(string directory, CancellationToken stop)
        {
            try
            {
                await WriteAsync(command, repository, directory, DiskUse.Staging, stop);
                if (item.Snapshot.Contents is { FilesId.Length: > 0 } contents)
                {
                    // restic checks all that it reads, and an archive needs no disk space.
                    await repository.DumpAsync(
                        contents.FilesId, "", (archive, inner) => archive.CopyToAsync(Stream.Null, inner), stop);
                }
            }
            catch (ResticException e)
            {
                // The manager records only a failure that is not transient against the backup.
                throw new BackupException(e.Message, isTransient: !e.IsAboutRepository);
            }
        }
    }

    /// <summary>Returns the durable directory that is to replace the volume's.</summary>
    public async Task<string> DownloadAsync(
        BackupItem item, IRepository repository, bool force, string directory, CancellationToken cancellationToken)
    {
        await volumes.Server.FindReplaceableAsync(item.Volume, force, cancellationToken);
        using var disk = VolumeFiles.OpenDirectory(directory);
        var staged = directory;
        var id = item.Snapshot.Id;
        if (item.Snapshot.Mode == BackupMode.Command)
        {
            await repository.DumpAsync(
                id, BackupNames.DumpFile, (dump, stop) => dump.CopyToAsync(Stream.Null, stop), cancellationToken);
        }
        else
        {
            staged = await WriteAsync(item, repository, directory, DiskUse.Restore, cancellationToken);
        }

        if (new DirectoryInfo(staged) is not { Exists: true, LinkTarget: null })
        {
            throw new BackupException($"snapshot {BackupNames.ShortId(item.Snapshot)} does not hold a directory");
        }

        await VolumeFiles.SyncAsync(disk);
        await volumes.Server.FindReplaceableAsync(item.Volume, force, cancellationToken);
        return staged;
    }

    /// <summary>Restores the files beside a dump, and returns their directory; null if it has none.</summary>
    public async Task<string?> WriteOtherFilesAsync(
        BackupSnapshot dump, IRepository repository, string directory, DiskUse use, CancellationToken cancellationToken)
    {
        if (dump.Contents is not { FilesId.Length: > 0 } contents)
        {
            return null;
        }

        var item = new BackupItem { Snapshot = new() { Id = contents.FilesId, SizeBytes = contents.FilesBytes } };
        var target = Directory.CreateDirectory(Path.Combine(directory, "files")).FullName;
        var files = await WriteAsync(item, repository, target, use, cancellationToken);
        if (new DirectoryInfo(files) is not { Exists: true, LinkTarget: null })
        {
            throw new BackupException($"snapshot {BackupNames.ShortId(item.Snapshot)} does not hold a directory");
        }

        return files;
    }

    /// <summary>Restores a command's snapshot or point in time, and returns the path of its content.</summary>
    public async Task<StagedContent> WriteAsync(
        BackupCommand command,
        IRepository repository,
        string directory,
        DiskUse use,
        CancellationToken cancellationToken)
    {
        var item = command.Items[0];
        if (item.Snapshot.Replay is null)
        {
            return new StagedContent(await WriteAsync(item, repository, directory, use, cancellationToken));
        }

        var replayer = new WalReplayer(Tools!, command, repository, VolumeFiles.RealPath(directory)!);
        var path = await WriteAsync(item.Snapshot.SizeBytes, ReplayAsync, directory, use, cancellationToken);
        return new StagedContent(path, Warning: replayer.Warning, Fork: replayer.Fork);

        async Task<string> ReplayAsync(CancellationToken stop) => Path.Join(directory, await replayer.RunAsync(stop));
    }

    /// <summary>Restores a snapshot within the disk budget, and returns the path of its only entry.</summary>
    public Task<string> WriteAsync(
        BackupItem item, IRepository repository, string directory, DiskUse use, CancellationToken cancellationToken)
    {
        return WriteAsync(BackupDoubts.OwnBytesOf(item.Snapshot), RestoreAsync, directory, use, cancellationToken);

        Task<string> RestoreAsync(CancellationToken stop) => repository.RestoreAsync(item.Snapshot.Id, directory, stop);
    }

    private async Task<string> WriteAsync(
        long size,
        Func<CancellationToken, Task<string>> write,
        string directory,
        DiskUse use,
        CancellationToken cancellationToken)
    {
        var restored = "";
        try
        {
            using var claim = await volumes.Disks.ClaimAsync(directory, use, size, cancellationToken);
            await claim.RetryIfFullAsync(() => AttemptAsync(claim), cancellationToken);
            return restored;
        }
        catch (Exception e) when (DiskFullException.IsCauseOf(e))
        {
            var isVerification = use == DiskUse.Staging;
            var action = isVerification ? "verify the backup" : "restore";
            throw new BackupException($"{e.Message}; free some, or {action} on another node", isVerification);
        }

        async Task AttemptAsync(DiskClaim claim)
        {
            await VolumeFiles.ClearAsync(directory, cancellationToken);
            await claim.WatchAsync(async stop => restored = await write(stop), cancellationToken);
        }
    }
}

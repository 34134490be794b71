using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>A synced file or directory to swap in, and what a dump will fill in it.</summary>
internal sealed record StagedContent(string Path, DumpLayout? Layout = null, string Warning = "", WalFork? Fork = null);

/// <summary>Makes the content of a DOWNLOAD. A dump stays in the download directory.</summary>
internal sealed class RestoreDownload(
    DiskBudget disks, VolumeDownloader downloader, DiskPlace place, RestoreCommand command)
{
    private readonly string _directory = Directory.CreateDirectory(place.DownloadDirectory).FullName;

    public async Task<StagedContent> RunAsync(IRepositories repositories, CancellationToken cancellationToken)
    {
        using var disk = VolumeFiles.OpenDirectory(_directory);
        await VolumeFiles.ClearAsync(_directory, cancellationToken);
        var staged = command.Backup is { Items: [var item] }
            ? await DownloadAsync(item, repositories, cancellationToken)
            : await KeepAsync(command.Layout, ownership: "", cancellationToken);
        await VolumeFiles.SyncAsync(disk);
        return staged;
    }

    // The volume may have a file of that name.
    private static void MoveDump(string dump, string files)
    {
        var target = Path.Combine(files, BackupNames.DumpFile);
        while (VolumeFiles.InodeOf(target) is not null)
        {
            target += ".sql";
        }

        File.Move(dump, target);
    }

    private async Task<StagedContent> DownloadAsync(
        BackupItem item, IRepositories repositories, CancellationToken cancellationToken)
    {
        var name = BackupNames.RepositoryOf(item.Volume, item.Snapshot.Mode);
        var repository = repositories.Open(command.Backup.Access, name, item.Password);
        if (command.Bind is not null)
        {
            await RequireRoomAsync(item.Snapshot.SizeBytes, cancellationToken);
        }

        var written = await downloader.WriteAsync(
            command.Backup, repository, _directory, DiskUse.Restore, cancellationToken);
        var entry = written.Path;
        if (!Path.Exists(entry) || new FileInfo(entry).LinkTarget is not null)
        {
            throw new BackupException($"snapshot {BackupNames.ShortId(item.Snapshot)} holds no file or directory");
        }

        if (command.Bind is not null && item.Snapshot.Replay is not null)
        {
            BindLineage.Set(entry, item.Snapshot.Lineage);
        }

        var files = await downloader.WriteOtherFilesAsync(
            item.Snapshot, repository, _directory, DiskUse.Restore, cancellationToken);
        if (command.LoadsDump)
        {
            return await StageDumpAsync(item.Snapshot, files, cancellationToken);
        }

        if (files is not null)
        {
            MoveDump(entry, files);
            return new StagedContent(files);
        }

        var layout = command.Layout is null ? null : DumpStaging.Trim(entry, command.Layout);
        return written with { Layout = layout };
    }

    private async Task<StagedContent> StageDumpAsync(
        BackupSnapshot snapshot, string? files, CancellationToken cancellationToken)
    {
        await using var dump = File.OpenRead(Path.Combine(_directory, BackupNames.DumpFile));
        await TaskCommands.RequireOfPresetAsync(command.Backup, dump, cancellationToken);
        var known = command.Layout ?? new DumpLayout();
        var staged = files is null
            ? await KeepAsync(DumpStaging.LayoutOf(place.Content, known), snapshot.Ownership, cancellationToken)
            : new StagedContent(files, DumpStaging.Trim(files, known));
        await RequireRoomAsync(dump.Length, cancellationToken);
        if (command.Bind is not null)
        {
            BindLineage.Set(staged.Path, snapshot.Lineage);
        }

        return staged;
    }

    private async Task<StagedContent> KeepAsync(
        DumpLayout layout, string ownership, CancellationToken cancellationToken)
    {
        var path = Path.Combine(_directory, "kept");
        var staging = new DumpStaging(disks, DiskUse.Restore);
        var kept = await staging.KeepAsync(place.Content, path, layout, ownership, cancellationToken);
        return new StagedContent(path, kept);
    }

    private async Task RequireRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        await disks.MakeRoomAsync(_directory, DiskUse.Restore, bytes, cancellationToken);
        disks.Require(_directory, DiskUse.Restore, bytes);
    }
}

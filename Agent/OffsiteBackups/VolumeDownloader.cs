using SwarmOrleans.Agent.LocalVolumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.OffsiteBackups;

/// <summary>Restores snapshots into staging volumes.</summary>
internal sealed class VolumeDownloader(VolumeAccess volumes, TimeProvider time)
{
    private const int RestoreReservePercent = 1;

    private readonly KeyedGate _verifications = new();

    /// <summary>Restores a snapshot, which compares its checksums, and removes it again.</summary>
    public Task VerifyAsync(BackupItem item, IRepository repository, CancellationToken cancellationToken)
    {
        var key = $"verify/{item.Volume}";
        return _verifications.RunAsync(
            key, () => volumes.StageAsync(key, RestoreAsync, cancellationToken), cancellationToken);

        Task RestoreAsync(string directory, CancellationToken stop)
        {
            const string Advice = "free some, or verify the backup on another node";
            var reserve = new DiskReserve(directory, DiskReserve.ScratchPercent, Advice, isTransient: true);
            reserve.Require(item.Snapshot.SizeBytes);
            return reserve.WatchAsync(
                token => repository.RestoreAsync(item.Snapshot.Id, directory, token), time, stop);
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
            var reserve = new DiskReserve(directory, RestoreReservePercent, "free some, or restore on another node");
            staged = await reserve.WatchAsync(
                stop => repository.RestoreAsync(id, directory, stop), time, cancellationToken);
        }

        if (new DirectoryInfo(staged) is not { Exists: true, LinkTarget: null })
        {
            throw new BackupException($"snapshot {BackupNames.ShortId(item.Snapshot)} does not hold a directory");
        }

        await VolumeFiles.SyncAsync(disk);
        await volumes.Server.FindReplaceableAsync(item.Volume, force, cancellationToken);
        return staged;
    }
}

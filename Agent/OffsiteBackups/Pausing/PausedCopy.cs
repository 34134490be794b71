using SwarmOrleans.Agent.LocalVolumes;
using SwarmOrleans.Agent.OffsiteBackups.Mirroring;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.OffsiteBackups.Pausing;

/// <summary>A volume's directory, and that of its copy.</summary>
internal sealed record StagedVolume(string Name, string Source, string Copy)
{
    /// <summary>The regular files of the copy.</summary>
    public long Files { get; set; }
}

/// <summary>Copies volumes as they are at one instant. Only the last of three passes needs a pause.</summary>
internal sealed class PausedCopy(
    IEngineVolumes engine, DiskBudget disks, IBackupContainers containers, ContainerPauser pauser, TimeProvider time)
{
    // A pass that competes with the writers is slower than one during the pause, but not by more than this.
    private const int HopelessFactor = 3;

    /// <summary>Returns for how long containers were paused.</summary>
    public async Task<TimeSpan> RunAsync(
        IReadOnlyList<StagedVolume> volumes, string directory, TimeSpan limit, CancellationToken cancellationToken)
    {
        long size = 0;
        if (!ContentCopier.CanClone(directory))
        {
            var sizes = await Task.WhenAll(volumes.Select(v => VolumeFiles.MeasureAsync(v.Source, cancellationToken)));
            size = sizes.Sum() ?? 0;
        }

        try
        {
            var pause = TimeSpan.Zero;
            using var claim = await disks.ClaimAsync(directory, DiskUse.Staging, size, cancellationToken);
            await claim.RetryIfFullAsync(
                async () => pause = await CopyAsync(volumes, directory, claim, limit, cancellationToken),
                cancellationToken);
            return pause;
        }
        catch (DiskFullException e)
        {
            throw new BackupException($"{e.Message}; free some, or {BackupException.OtherModes}", e.IsContended);
        }
    }

    private async Task<TimeSpan> CopyAsync(
        IReadOnlyList<StagedVolume> volumes,
        string directory,
        DiskClaim claim,
        TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var names = volumes.Select(v => v.Name).ToList();
        await PassAsync(volumes, isFinal: false, claim, cancellationToken);

        // While the copy is being written back, a database's fsync takes long, and cannot be paused.
        using (var disk = VolumeFiles.OpenDirectory(directory))
        {
            await VolumeFiles.SyncAsync(disk);
        }

        var catchUp = time.GetTimestamp();
        await PassAsync(volumes, isFinal: false, claim, cancellationToken);
        var estimate = time.GetElapsedTime(catchUp);
        if (estimate > HopelessFactor * limit
            && (await containers.WritersAsync(names, cancellationToken)).Any(w => !w.IsPaused))
        {
            throw ContainerPauser.TooSlow($"a trial copy took {(long)estimate.TotalSeconds}s, far more than", limit);
        }

        var begin = time.GetUtcNow();
        var pause = await pauser.RunAsync(names, limit, FinalPassAsync, cancellationToken);

        // A container may have come and gone during the pause.
        foreach (var name in names)
        {
            if (await engine.WasMountedSinceAsync(name, begin, cancellationToken))
            {
                throw new BackupException($"a container mounted volume {name} during the copy", isTransient: true);
            }
        }

        return pause;

        Task FinalPassAsync(CancellationToken stop)
        {
            begin = time.GetUtcNow();
            return PassAsync(volumes, isFinal: true, claim, stop);
        }
    }

    private static Task PassAsync(
        IReadOnlyList<StagedVolume> volumes, bool isFinal, DiskClaim claim, CancellationToken cancellationToken)
    {
        return Task.Factory.StartNew(Pass, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void Pass()
        {
            foreach (var volume in volumes)
            {
                try
                {
                    volume.Files = Mirror.Run(volume.Source, volume.Copy, isFinal, claim.Require, cancellationToken);
                }
                catch (Exception e) when (e is BackupException or IOException)
                {
                    throw new BackupException($"volume {volume.Name}: {e.Message}");
                }
            }
        }
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Backups;

/// <summary>A volume's directory, and that of its copy.</summary>
internal sealed record StagedVolume(string Name, string Source, string Copy)
{
    /// <summary>The paths to leave out, relative to the source.</summary>
    public IReadOnlyList<string> Skipped { get; init; } = [];

    /// <summary>The task whose data directories are left out, and which is not paused; may be empty.</summary>
    public string ServerTaskId { get; init; } = "";

    /// <summary>The regular files of the copy.</summary>
    public long Files { get; set; }

    /// <summary>Null while every pass compares all files.</summary>
    public SettledFiles? Settled { get; set; }
}

/// <summary>Copies volumes as they are at one instant. Only the last pass needs a pause or a stop.</summary>
internal sealed class PausedCopy(
    IEngineVolumes engine, DiskBudget disks, IBackupContainers containers, ContainerPauser pauser, TimeProvider time)
{
    // A pass that competes with the writers is slower than one during the pause, but not by more than this.
    private const int HopelessFactor = 3;

    /// <summary>Pauses the writers for the last pass, and reports the pause and the space that it took.</summary>
    public async Task RunAsync(
        IReadOnlyList<StagedVolume> volumes,
        string directory,
        TimeSpan limit,
        BackupReply reply,
        CancellationToken cancellationToken)
    {
        try
        {
            var pause = TimeSpan.Zero;
            using var claim = await ClaimAsync(volumes, directory, reply, cancellationToken);
            await claim.RetryIfFullAsync(
                async () => pause = await CopyAsync(volumes, directory, claim, limit, cancellationToken),
                cancellationToken);
            reply.Pause = pause.ToDuration();
        }
        catch (DiskFullException e)
        {
            throw new BackupException($"{e.Message}; free some, or {BackupException.OtherModes}", e.IsContended);
        }
    }

    /// <summary>Leaves the last pass to <paramref name="whileStopped"/>, or reports that there is no room.</summary>
    public async Task RunStoppedAsync(
        IReadOnlyList<StagedVolume> volumes,
        string directory,
        Func<Func<Task>, Task> whileStopped,
        BackupReply reply,
        CancellationToken cancellationToken)
    {
        var isStaged = false;
        try
        {
            using var claim = await ClaimAsync(volumes, directory, reply, cancellationToken);
            await PassAsync(volumes, isFinal: false, claim, cancellationToken);
            isStaged = true;
            await whileStopped(() => PassAsync(volumes, isFinal: true, claim, cancellationToken));
        }
        catch (Exception e) when (!isStaged && e is DiskFullException or BackupException)
        {
            reply.LacksRoom = true;
        }
        catch (DiskFullException e)
        {
            throw new BackupException(e.Message, isTransient: true);
        }
    }

    private async Task<DiskClaim> ClaimAsync(
        IReadOnlyList<StagedVolume> volumes, string directory, BackupReply reply, CancellationToken cancellationToken)
    {
        long size = 0;
        if (!ContentCopier.CanClone(directory))
        {
            var sizes = await Task.WhenAll(
                volumes.Select(v => VolumeFiles.MeasureAsync(v.Source, v.Skipped, cancellationToken)));
            size = sizes.Sum() ?? 0;

            // Unused images must not be the reason for a warning that the space is running out.
            await disks.MakeRoomAsync(directory, DiskUse.Staging, size * 3 / 2, cancellationToken);
        }

        // To the budget, 0 is an unknown size.
        var claimed = Math.Max(size, 1);
        if (disks.Measure(directory) is { } usage)
        {
            var available = DiskLimits.AvailableFor(DiskLimits.UseFor(DiskUse.Staging, claimed, usage), usage);
            reply.Staging = new StagingUsage { Bytes = size, AvailableBytes = available };
        }

        return await disks.ClaimAsync(directory, DiskUse.Staging, claimed, cancellationToken);
    }

    private async Task<TimeSpan> CopyAsync(
        IReadOnlyList<StagedVolume> volumes,
        string directory,
        DiskClaim claim,
        TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var names = volumes.Select(v => v.Name).ToList();
        var paused = new PausedVolumes(names, volumes[0].ServerTaskId);
        await PassAsync(volumes, isFinal: false, claim, cancellationToken);

        // While the copy is being written back, a database's fsync takes long, and cannot be paused.
        using (var disk = VolumeFiles.OpenDirectory(directory))
        {
            await VolumeFiles.SyncAsync(disk);
        }

        if (await SettleAsync(volumes))
        {
            await PassAsync(volumes, isFinal: false, claim, cancellationToken);
        }

        var catchUp = time.GetTimestamp();
        await PassAsync(volumes, isFinal: false, claim, cancellationToken);
        var estimate = time.GetElapsedTime(catchUp);
        if (estimate > HopelessFactor * limit
            && (await paused.WritersAsync(containers, cancellationToken)).Any(w => !w.IsPaused))
        {
            throw ContainerPauser.TooSlow($"a trial copy took {(long)estimate.TotalSeconds}s, far more than", limit);
        }

        var begin = time.GetUtcNow();
        var pause = await pauser.RunAsync(paused, limit, FinalPassAsync, cancellationToken);
        await RequireNoNewWriterAsync(names.Where(LocalMounts.IsBind), cancellationToken);
        return pause;

        async Task FinalPassAsync(CancellationToken stop)
        {
            // A container may have ended since the backup began.
            foreach (var name in names.Where(LocalMounts.IsBind))
            {
                await containers.RequireCommitsAsync(name, stop);
            }

            begin = time.GetUtcNow();
            await PassAsync(volumes, isFinal: true, claim, stop);

            // The engine mounts a container's volumes to read its journals, so they are checked before that.
            await RequireNoNewWriterAsync(names.Where(name => !LocalMounts.IsBind(name)), stop);
            await AddJournalsAsync(volumes, stop);
        }

        // A container may have come and gone during the pause.
        async Task RequireNoNewWriterAsync(IEnumerable<string> copied, CancellationToken stop)
        {
            foreach (var name in copied)
            {
                if (await engine.WasMountedSinceAsync(name, begin, stop))
                {
                    throw new BackupException($"a container mounted volume {name} during the copy", isTransient: true);
                }
            }
        }
    }

    // True if a volume has so many files that the pause must not compare them all.
    private async Task<bool> SettleAsync(IReadOnlyList<StagedVolume> volumes)
    {
        foreach (var volume in volumes.Where(SettledFiles.Suit))
        {
            volume.Settled = new SettledFiles(time.GetUtcNow());
            using var disk = VolumeFiles.OpenDirectory(volume.Source);
            await VolumeFiles.SyncAsync(disk);
        }

        return volumes.Any(volume => volume.Settled is not null);
    }

    private async Task AddJournalsAsync(IReadOnlyList<StagedVolume> volumes, CancellationToken cancellationToken)
    {
        foreach (var volume in volumes.Where(volume => LocalMounts.IsBind(volume.Name)))
        {
            var completed = new List<string>();
            foreach (var writer in await containers.WritersAsync([volume.Name], cancellationToken))
            {
                completed.AddRange(await containers.AddJournalsAsync(writer.Id, volume, cancellationToken));
            }

            if (completed.CountBy(path => path).FirstOrDefault(file => file.Value > 1).Key is { } shared)
            {
                throw new BackupException(
                    $"two containers write to the SQLite file {shared}, each with a WAL of its own, "
                    + "so no copy has all commits; bind the file's directory instead");
            }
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
                    volume.Files = Mirror.Run(
                        volume.Source,
                        volume.Copy,
                        isFinal,
                        claim.Require,
                        cancellationToken,
                        volume.Skipped,
                        volume.Settled);
                }
                catch (Exception e) when (e is BackupException or IOException)
                {
                    throw new BackupException($"volume {volume.Name}: {e.Message}");
                }
            }
        }
    }
}

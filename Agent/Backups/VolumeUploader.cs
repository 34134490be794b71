using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Backs up volumes, one command at a time. A snapshot is completed only if it is whole.</summary>
internal sealed class VolumeUploader(
    VolumeAccess volumes,
    IRepositories repositories,
    IBackupContainers containers,
    PausedCopy pausedCopy,
    DumpUploader dumps,
    RedisSaves redis,
    TimeProvider time)
{
    // No volume has a slash in its name.
    public const string StagingKey = "backup/";

    private static readonly TimeSpan DefaultPauseLimit = TimeSpan.FromSeconds(10);

    public static TimeSpan PauseLimitOf(BackupCommand command) =>
        command.PauseLimit?.ToTimeSpan() is { Ticks: > 0 } given ? given : DefaultPauseLimit;

    /// <summary>Fills in the reply's items. A volume that fails by itself does not keep the others back.</summary>
    public async Task RunAsync(
        BackupCommand command, BackupReply reply, StagedExchange? exchange, CancellationToken cancellationToken)
    {
        var jobs = new List<Job>();
        foreach (var item in command.Items)
        {
            var result = new BackupReply.Types.Item { Volume = item.Volume };
            reply.Items.Add(result);
            var name = BackupNames.RepositoryOf(item.Volume, command.Mode);
            var repository = repositories.Open(command.Access, name, item.Password);
            jobs.Add(new Job(item, repository, result));
        }

        try
        {
            await RunJobsAsync(jobs, command, reply, exchange, cancellationToken);
        }
        finally
        {
            foreach (var job in jobs)
            {
                job.Site?.Dispose();
            }
        }
    }

    private async Task RunJobsAsync(
        List<Job> jobs,
        BackupCommand command,
        BackupReply reply,
        StagedExchange? exchange,
        CancellationToken cancellationToken)
    {
        await ForEachAsync(job => FindSourceAsync(job, command.Mode, cancellationToken));
        await ForEachAsync(job => RequireSizeAsync(job, cancellationToken));
        await ForEachAsync(job => RequireCommitsAsync(job, command.Mode, cancellationToken));
        if (command is { Mode: BackupMode.Pause or BackupMode.Live, IsProvisional: false })
        {
            await ForEachAsync(job => SaveKeysAsync(job, cancellationToken));
        }

        TargetDisk.Describe(reply, command.Access, (await volumes.Engine.DescribeAsync(cancellationToken)).Root);
        switch (command.Mode)
        {
            case BackupMode.Live:
            case BackupMode.Stop when command.IsProvisional:
                await UploadEachAsync(job => job.Repository.UploadAsync(
                    job.Source, job.Snapshot, isLive: true, job.Excluded, cancellationToken));
                break;
            case BackupMode.Stop when exchange is null:
                await UploadEachAsync(job => UploadUnusedAsync(job, cancellationToken));
                break;
            case BackupMode.Pause or BackupMode.Stop:
                await UploadStagedAsync(jobs.FindAll(job => !job.HasFailed));
                break;
            case BackupMode.Command or BackupMode.Base when jobs.Count == 1:
                await UploadEachAsync(job => dumps.RunAsync(
                    new DumpSource(job.Item, job.Repository, job.Source, job.Excluded),
                    command,
                    reply,
                    cancellationToken));
                break;
            default:
                throw new BackupException($"invalid backup mode {command.Mode} for {jobs.Count} volumes");
        }

        async Task UploadStagedAsync(List<Job> found)
        {
            if (found.Count == 0)
            {
                return;
            }

            // Nothing is paused or stopped for a target that this node cannot reach.
            await found[0].Repository.ListAsync(cancellationToken);
            var limit = PauseLimitOf(command);
            await volumes.StageAsync(StagingKey, CopyAndUploadAsync, cancellationToken);

            async Task CopyAndUploadAsync(string directory, CancellationToken stop)
            {
                var staged = found
                    .Select((job, i) => new StagedVolume(job.Volume, job.Source, $"{directory}/{i}/_data")
                    {
                        Skipped = job.Excluded.ConvertAll(path => Path.GetRelativePath(job.Volume, path)),
                    })
                    .ToList();
                if (exchange is null)
                {
                    await pausedCopy.RunAsync(staged, directory, limit, reply, stop);
                }
                else
                {
                    await pausedCopy.RunStoppedAsync(
                        staged, directory, copy => WhileStoppedAsync(found, exchange, copy, stop), reply, stop);
                }

                if (!reply.LacksRoom)
                {
                    await UploadEachAsync(
                        job => UploadCopyAsync(job.Repository, job.Snapshot, staged[found.IndexOf(job)], stop));
                }
            }
        }

        Task UploadEachAsync(Func<Job, Task<Upload>> send) => ForEachAsync(async job =>
        {
            var upload = await send(job);
            if (!command.IsProvisional)
            {
                await job.Repository.CompleteAsync(upload, cancellationToken);
            }

            job.Result.AddedBytes = upload.AddedBytes;
        });

        async Task ForEachAsync(Func<Job, Task> step)
        {
            foreach (var job in jobs.FindAll(job => !job.HasFailed))
            {
                try
                {
                    await step(job);
                }
                catch (Exception e) when (BackupException.IsExpected(e) && !cancellationToken.IsCancellationRequested)
                {
                    job.Result.Error = e.Message;
                    reply.IsTransient |= BackupException.MayPass(e);
                }
            }
        }
    }

    public static async Task<Upload> UploadCopyAsync(
        IRepository repository, BackupSnapshot snapshot, StagedVolume staged, CancellationToken cancellationToken)
    {
        var upload = await repository.UploadAsync(staged.Copy, snapshot, isLive: false, [], cancellationToken);
        if (upload.Files != staged.Files)
        {
            throw new BackupException($"restic has read {upload.Files} of {staged.Files} files", isTransient: true);
        }

        return upload;
    }

    private static async Task RequireSizeAsync(Job job, CancellationToken cancellationToken)
    {
        var limit = job.Item.MaxBytes;
        var size = limit > 0 ? await VolumeFiles.MeasureAsync(job.Source, cancellationToken) : null;
        if (size > limit)
        {
            throw new BackupException(
                $"{job.Volume} has {size >> 30} GiB, and a new path of more than {limit >> 30} GiB is not uploaded "
                + $"unasked; add \"{job.Volume}=pause\", \"{job.Volume}=live\" or \"{job.Volume}=off\" "
                + $"to its service's label {BackupNames.ModeLabel}");
        }
    }

    private async Task RequireCommitsAsync(Job job, BackupMode mode, CancellationToken cancellationToken)
    {
        if (job.Item.Bind is not { IsReadOnly: false })
        {
            return;
        }

        try
        {
            await containers.RequireCommitsAsync(job.Volume, cancellationToken);
        }
        catch (TaskException e) when (e.InnerException is null)
        {
            // It is not the engine that fails, so a retry would only delay the error.
            throw new BackupException(e.Message);
        }

        if (mode == BackupMode.Live
            && await containers.FindFileWithWalAsync(job.Volume, cancellationToken) is { } file)
        {
            throw new BackupException(
                $"the mode live would leave out the WAL of the SQLite file {file}; "
                + $"add \"{job.Volume}=pause\" to its service's label {BackupNames.ModeLabel}");
        }
    }

    private async Task SaveKeysAsync(Job job, CancellationToken cancellationToken)
    {
        var isSettings = job.Item.Bind is { IsReadOnly: true } || File.Exists(job.Source);
        var cause = isSettings ? null : await redis.RunAsync(job.Volume, cancellationToken);
        if (cause is not null && !job.Item.IsAccepted && job.Snapshot.Doubt == BackupDoubt.None)
        {
            job.Snapshot.Doubt = BackupDoubt.Unsaved;
            job.Result.DoubtCause = cause;
        }
    }

    private async Task<Upload> UploadUnusedAsync(Job job, CancellationToken cancellationToken)
    {
        var begin = time.GetUtcNow();
        await RequireUnusedAsync(job, cancellationToken);
        var upload = await job.Repository.UploadAsync(
            job.Source, job.Snapshot, isLive: false, job.Excluded, cancellationToken);
        await RequireUnusedSinceAsync(job, begin, cancellationToken);
        return upload;
    }

    private async Task WhileStoppedAsync(
        List<Job> jobs, StagedExchange exchange, Func<Task> copy, CancellationToken cancellationToken)
    {
        await exchange.ReportAsync(cancellationToken);
        await Task.WhenAll(jobs.Select(job => RequireCommitsAsync(job, BackupMode.Stop, cancellationToken)));
        var begin = time.GetUtcNow();
        await Task.WhenAll(jobs.Select(job => RequireUnusedAsync(job, cancellationToken)));
        await copy();
        await Task.WhenAll(jobs.Select(job => RequireUnusedSinceAsync(job, begin, cancellationToken)));
        await exchange.ReportAsync(cancellationToken);
    }

    private async Task RequireUnusedSinceAsync(Job job, DateTimeOffset begin, CancellationToken cancellationToken)
    {
        await RequireUnusedAsync(job, cancellationToken);
        if (await volumes.Engine.WasMountedSinceAsync(job.Volume, begin, cancellationToken))
        {
            throw new BackupException($"a container mounted volume {job.Volume} during the backup", isTransient: true);
        }
    }

    private async Task RequireUnusedAsync(Job job, CancellationToken cancellationToken)
    {
        var users = await volumes.Engine.UsersAsync(job.Volume, cancellationToken);
        if (users.FirstOrDefault(user => user is { IsRunning: true, OnlyReadsBind: false }) is { } running)
        {
            throw new BackupException($"volume {job.Volume} is in use by container {running.Name}", running.IsTask);
        }
    }

    private async Task FindSourceAsync(Job job, BackupMode mode, CancellationToken cancellationToken)
    {
        if (job.Item.Bind is not null)
        {
            job.Site = await volumes.Binds.FindAsync(job.Volume, cancellationToken);
            job.Source = job.Site.Content;
            job.Excluded = BindUpload.Prepare(job.Site, job.Item, job.Result);
        }
        else if (mode is BackupMode.Command or BackupMode.Base)
        {
            var dumped = await volumes.Engine.FindAsync(job.Volume, cancellationToken);
            job.Source = VolumeFiles.RealPath(dumped?.Mountpoint ?? "") ?? "";
            job.Snapshot.Ownership = DirectoryOwnership.Of(job.Source);
        }
        else
        {
            job.Source = await FindAsync(job.Volume, cancellationToken);
        }
    }

    private async Task<string> FindAsync(string name, CancellationToken cancellationToken)
    {
        var volume = await volumes.Server.FindCopyableAsync(name, cancellationToken);
        if (volume is null || VolumeFiles.RealPath(volume.Mountpoint) is not { } path)
        {
            throw new BackupException($"volume {name} does not exist");
        }

        return path;
    }

    private sealed record Job(BackupItem Item, IRepository Repository, BackupReply.Types.Item Result)
    {
        public string Volume => Item.Volume;

        public BackupSnapshot Snapshot => Item.Snapshot;

        public BindSite? Site { get; set; }

        public List<string> Excluded { get; set; } = [];

        public string Source { get; set; } = "";

        public bool HasFailed => Result.Error.Length > 0;
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.OffsiteBackups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Carries out backups.</summary>
internal interface IBackupRunner
{
    /// <summary>Backs up the units of a job, and returns an outcome for each, in their order.</summary>
    Task<IReadOnlyList<BackupOutcome>> RunAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken);
}

/// <summary>A backup is good once this manager has found its complete snapshot on the target (BAK-3).</summary>
internal sealed class BackupRunner(
    ISwarmStore store,
    TargetRepositories repositories,
    IBackupAgents agents,
    VolumeArchives archives,
    BlobReplica blobs,
    TimeProvider time) : IBackupRunner
{
    public async Task<IReadOnlyList<BackupOutcome>> RunAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken)
    {
        try
        {
            return job[0].IsVolume
                ? await RunVolumesAsync(target, job, start, cancellationToken)
                : await RunClusterAsync(target, job, start, cancellationToken);
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            return [.. job.Select(_ => BackupOutcome.Of(e))];
        }
    }

    // The images come first, so that no state names an image that the target has not been given.
    private async Task<IReadOnlyList<BackupOutcome>> RunClusterAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken)
    {
        var view = await store.ReadAsync(cancellationToken);
        var outcomes = new Dictionary<string, BackupOutcome>();
        foreach (var unit in job.OrderBy(unit => unit.Id == BackupNames.State))
        {
            try
            {
                var began = time.GetUtcNow();
                var snapshot = new BackupSnapshot { Time = start.ToTimestamp(), Owner = unit.Owner };
                await repositories.PrepareAsync(target, unit.Repository, target.Password, cancellationToken);
                var repository = repositories.Open(target, unit.Repository);
                var upload = unit.Id == BackupNames.State
                    ? await repository.UploadAsync(BackupNames.StateFile, WriteStateAsync, snapshot, cancellationToken)
                    : await UploadImagesAsync(repository, view, snapshot, cancellationToken);
                await repository.CompleteAsync(upload, cancellationToken);
                var result = new BackupResult
                {
                    Snapshot = snapshot,
                    AddedBytes = upload.AddedBytes,
                    Duration = (time.GetUtcNow() - began).ToDuration(),
                };
                outcomes[unit.Id] = await ConfirmAsync(target, unit, result, cancellationToken);
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e))
            {
                outcomes[unit.Id] = BackupOutcome.Of(e);
            }
        }

        return [.. job.Select(unit => outcomes[unit.Id])];

        Task WriteStateAsync(Stream file, CancellationToken stop) =>
            Task.Run(() => ClusterBackup.WriteAsync(view, target.Password, false, start, file, stop), stop);
    }

    private async Task<Upload> UploadImagesAsync(
        IRepository repository, StoreView view, BackupSnapshot snapshot, CancellationToken cancellationToken)
    {
        foreach (var image in view.All<StoredImage>())
        {
            try
            {
                await blobs.FetchAsync(image.Blobs, cancellationToken);
            }
            catch (UseCaseException e)
            {
                // An unused image can be removed at any time.
                if ((await store.ReadAsync(cancellationToken)).Find<StoredImage>(image.Id) is not null)
                {
                    throw UseCaseException.Precondition($"image {image.Name} is incomplete: {e.Message}");
                }
            }
        }

        var directory = new DirectoryInfo(blobs.Directory.BlobPath);
        var path = (directory.ResolveLinkTarget(returnFinalTarget: true) ?? directory).FullName;
        return await repository.UploadAsync(path, snapshot, isLive: true, [], cancellationToken);
    }

    private async Task<IReadOnlyList<BackupOutcome>> RunVolumesAsync(
        BackupTarget target, IReadOnlyList<BackupUnit> job, DateTimeOffset start, CancellationToken cancellationToken)
    {
        var command = BackupCommands.For(store.Current, job, target.Settings, start);
        command.Access = target.Access;
        foreach (var (unit, item) in job.Zip(command.Items))
        {
            item.Password = await Task.Run(() => TargetRepositories.PasswordOf(target, item.Volume), cancellationToken);
            await repositories.PrepareAsync(target, unit.Repository, item.Password, cancellationToken);
        }

        var reply = command.Mode == BackupMode.Stop
            ? await RunStoppedAsync(job[0].NodeId, command, cancellationToken)
            : await agents.RunAsync(job[0].NodeId, command, cancellationToken);
        var duration = (time.GetUtcNow() - start).ToDuration();
        var outcomes = new List<BackupOutcome>();
        foreach (var (unit, item) in job.Zip(command.Items))
        {
            var answer = reply.Items.FirstOrDefault(answer => answer.Volume == item.Volume);
            if (answer is not { Error.Length: 0 })
            {
                outcomes.Add(
                    new BackupOutcome(null, answer?.Error ?? "its node has sent no result", reply.IsTransient));
                continue;
            }

            var result = new BackupResult
            {
                Snapshot = item.Snapshot,
                AddedBytes = answer.AddedBytes,
                Duration = duration,
                Pause = reply.Pause,
            };
            outcomes.Add(await ConfirmAsync(target, unit, result, cancellationToken));
        }

        return outcomes;
    }

    // Most of the data is uploaded before the tasks stop, and they do not stop if that fails.
    private async Task<BackupReply> RunStoppedAsync(
        string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        var provisional = new BackupCommand(command) { Mode = BackupMode.Live, IsProvisional = true };
        var first = await agents.RunAsync(nodeId, provisional, cancellationToken);
        if (first.Items.FirstOrDefault(item => item.Error.Length > 0) is { } failed)
        {
            throw new NodeStreamException(failed.Error, first.IsTransient);
        }

        var reply = new BackupReply();
        var began = time.GetTimestamp();
        await WhileStoppedAsync(0, cancellationToken);
        reply.Pause = time.GetElapsedTime(began).ToDuration();
        foreach (var (item, earlier) in reply.Items.Zip(first.Items))
        {
            item.AddedBytes += earlier.AddedBytes;
        }

        return reply;

        async Task WhileStoppedAsync(int stopped, CancellationToken stop)
        {
            if (stopped == command.Items.Count)
            {
                reply = await agents.RunAsync(nodeId, command, stop);
                return;
            }

            var request = new LocalVolumeRequest { Volume = command.Items[stopped].Volume, NodeId = nodeId };
            await archives.RunStoppedAsync(
                VolumeOperation.Types.Type.Backup, request, (_, inner) => WhileStoppedAsync(stopped + 1, inner), stop);
        }
    }

    private async Task<BackupOutcome> ConfirmAsync(
        BackupTarget target, BackupUnit unit, BackupResult result, CancellationToken cancellationToken)
    {
        var repository = repositories.Open(target, unit.Repository);
        var snapshots = await repository.ListAsync(cancellationToken);
        var asked = result.Snapshot;
        var series = snapshots.Complete.Where(s => s.Owner == asked.Owner && s.Lineage == asked.Lineage).ToList();
        if (series.FindLast(snapshot => snapshot.Time.Seconds == asked.Time.Seconds) is not { } found)
        {
            return new BackupOutcome(null, $"the leader does not find the new snapshot at {target.Access.Url}");
        }

        result.Snapshot = found;
        try
        {
            if (snapshots.IncompleteIds.Count > 0)
            {
                await repository.ForgetAsync(snapshots.IncompleteIds, cancellationToken);
            }

            if (series.Count > target.Settings.KeepLast)
            {
                await repository.ApplyRetentionAsync(found, target.Settings, cancellationToken);
            }

            return new BackupOutcome(result);
        }
        catch (ResticException e)
        {
            return new BackupOutcome(result, $"old ones cannot be removed: {e.Message}");
        }
    }
}

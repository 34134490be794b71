using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.OffsiteBackups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Proves that the last good backup of a unit can be restored, and records the result.</summary>
internal sealed class BackupVerifier(
    ISwarmStore store,
    BackupWrites writes,
    TargetRepositories repositories,
    IBackupAgents agents,
    BlobReplica blobs,
    TimeProvider time)
{
    private string ScratchPath => Path.Combine(Path.GetDirectoryName(blobs.Directory.BlobPath)!, "verify");

    /// <summary>Deletes the copy of the images that a verification of an earlier release has left.</summary>
    public async Task CleanUpAsync(CancellationToken cancellationToken)
    {
        // If it fails, the next start tries again.
        await Task.WhenAny(Task.Run(RemoveScratch, cancellationToken));
    }

    /// <exception cref="UseCaseException">It cannot be restored, or that could not be tried.</exception>
    public async Task<BackupSnapshot> VerifyAsync(VerifyBackupRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var target = BackupWrites.TargetIn(view);
        var unit = BackupUnits.Of(view).Find(unit => unit.Id == request.Id)
            ?? throw UseCaseException.NotFound("backup", request.Id);
        var snapshot = view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot
            ?? throw UseCaseException.Precondition($"{unit.Title} has no good backup");
        var load = request.Load && snapshot.Mode == BackupMode.Command ? ScratchLoads.For(view, unit, request) : null;
        var error = await FindErrorAsync(target, unit, snapshot, request.NodeId, cancellationToken);
        if (error.Length > 0 && WasCheckedSince(view, unit, target))
        {
            // Pruning may have moved the data while it was read.
            error = await FindErrorAsync(target, unit, snapshot, request.NodeId, cancellationToken);
        }

        var loadError = load is not null && error.Length == 0
            ? await AskAgentAsync(target, unit, snapshot, unit.NodeId, load, cancellationToken)
            : null;
        await writes.UpdateAsync(target, unit.Repository, Record, cancellationToken);
        if (error.Length > 0)
        {
            throw UseCaseException.Precondition(error);
        }

        if (loadError?.Length > 0)
        {
            throw UseCaseException.Precondition($"the dump does not load: {loadError}");
        }

        return snapshot;

        void Record(BackupRecord record)
        {
            record.Health.IsSuspect |= error.Length > 0;
            if (record.Id == unit.Id)
            {
                record.VerifiedAt = time.GetUtcNow().ToTimestamp();
                record.VerifyError = error;
                record.LoadError = loadError ?? record.LoadError;
            }
        }
    }

    private bool WasCheckedSince(StoreView before, BackupUnit unit, BackupTarget target)
    {
        var view = store.Current;
        if (view.Find<BackupRecord>(unit.Id) is not { } record)
        {
            return false;
        }

        var hasEnded = !Equals(record.Health?.CheckedAt, before.Find<BackupRecord>(unit.Id)?.Health?.CheckedAt);
        return hasEnded || BackupHealth.IsCheckPending(view, record, target.Settings, time.GetUtcNow());
    }

    // Empty if there is none. What says nothing about the backup, such as a node that is down, is thrown.
    private async Task<string> FindErrorAsync(
        BackupTarget target,
        BackupUnit unit,
        BackupSnapshot snapshot,
        string nodeId,
        CancellationToken cancellationToken)
    {
        try
        {
            // With the operator's password, as a recovery would.
            var snapshots = await repositories.ListAsync(target, unit.Repository, cancellationToken);
            if (!snapshots.Any(other => other.Id == snapshot.Id))
            {
                return $"snapshot {BackupNames.ShortId(snapshot)} is no longer on the target, or cannot be read";
            }

            var repository = repositories.Open(target, unit.Repository);
            if (unit.IsVolume)
            {
                var command = new BackupCommand { Verb = BackupCommand.Types.Verb.Verify };
                return await AskAgentAsync(target, unit, snapshot, nodeId, command, cancellationToken);
            }

            if (unit.Id == BackupNames.State)
            {
                await repository.DumpAsync(snapshot.Id, BackupNames.StateFile, ReadStateAsync, cancellationToken);
            }
            else
            {
                // restic checks all that it reads, and an archive of the snapshot's root needs no disk space.
                await repository.DumpAsync(
                    snapshot.Id, "", (archive, stop) => archive.CopyToAsync(Stream.Null, stop), cancellationToken);
            }

            return "";
        }
        catch (Exception e) when (e is ResticException { IsAboutRepository: true } or InvalidDataException)
        {
            return e.Message;
        }

        async Task ReadStateAsync(Stream file, CancellationToken stop)
        {
            var (_, state) = await ClusterBackup.ReadAsync(file, target.Password, stop);
            await state.DisposeAsync();
        }
    }

    private async Task<string> AskAgentAsync(
        BackupTarget target,
        BackupUnit unit,
        BackupSnapshot snapshot,
        string nodeId,
        BackupCommand command,
        CancellationToken cancellationToken)
    {
        nodeId = nodeId.Length > 0 ? nodeId : unit.NodeId;
        BackupCommands.RequireAgent(store.Current, nodeId);
        var password = await repositories.PasswordAsync(target, unit.Repository, cancellationToken);
        command.Access = target.Access;
        command.Items.Add(new BackupItem { Volume = unit.Volume, Password = password, Snapshot = snapshot });
        try
        {
            await agents.RunAsync(nodeId, command, cancellationToken);
            return "";
        }
        catch (NodeStreamException e) when (!e.IsTransient)
        {
            return e.Message;
        }
    }

    private void RemoveScratch()
    {
        if (Directory.Exists(ScratchPath))
        {
            Directory.Delete(ScratchPath, recursive: true);
        }
    }
}

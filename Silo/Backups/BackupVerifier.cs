using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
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
    WalRestores wal,
    TimeProvider time)
{
    /// <summary>Deletes the copy of the images that a verification of an earlier release has left.</summary>
    public static async Task CleanUpAsync(BlobReplica blobs, CancellationToken cancellationToken)
    {
        // If it fails, the next start tries again.
        await Task.WhenAny(Task.Run(() => RemoveScratch(blobs), cancellationToken));
    }

    /// <exception cref="UseCaseException">It cannot be restored, or that could not be tried.</exception>
    public async Task<BackupSnapshot> VerifyAsync(VerifyBackupRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var target = BackupWrites.TargetIn(view);
        var unit = BaseBackups.WithAllUnits(view).Find(unit => unit.Id == request.Id)
            ?? throw UseCaseException.NotFound("backup", request.Id);
        if (unit.Exclusion.Length > 0)
        {
            throw UseCaseException.Precondition($"{unit.Title} is not backed up: {unit.Exclusion}");
        }

        var snapshot = view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot
            ?? throw UseCaseException.Precondition($"{unit.Title} has no good backup");
        var attempt = new Attempt(target, unit, snapshot, request, IsTrial: false);
        var error = await RunAsync(attempt, cancellationToken);
        if (error.Length > 0)
        {
            throw UseCaseException.Precondition(error);
        }

        return new BackupSnapshot(snapshot) { Unproven = { attempt.Unproven }, Wal = attempt.Replayed };
    }

    /// <summary>A verification that loads a dump, with what the node can spare. Throws if it cannot be tried.</summary>
    public Task TryAsync(
        BackupTarget target, BackupUnit unit, BackupSnapshot snapshot, CancellationToken cancellationToken)
    {
        var request = new VerifyBackupRequest { Load = true };
        return RunAsync(new Attempt(target, unit, snapshot, request, IsTrial: true), cancellationToken);
    }

    // Returns what it has recorded against the backup; empty if nothing.
    private async Task<string> RunAsync(Attempt attempt, CancellationToken cancellationToken)
    {
        var (target, unit, snapshot, request, isTrial) = attempt;
        var view = store.Current;
        var isDump = snapshot.Mode == BackupMode.Command;
        var load = request.Load && isDump ? ScratchLoads.For(view, unit, request) : null;
        var error = await FindErrorAsync(attempt, cancellationToken);
        if (error.Length > 0 && WasCheckedSince(view, unit, target))
        {
            // Pruning may have moved the data while it was read.
            error = await FindErrorAsync(attempt, cancellationToken);
        }

        var present = store.Current.Find<BackupRecord>(unit.Id);
        var mayHaveExpired = present is { IsRunning: true } || present?.LastGood?.Snapshot.Id != snapshot.Id;
        if (error.Length > 0 && isTrial && mayHaveExpired)
        {
            throw UseCaseException.Precondition($"a new backup was made meanwhile: {error}");
        }

        var loadError = load is not null && error.Length == 0
            ? await AskAgentAsync(attempt, load, cancellationToken)
            : null;
        cancellationToken.ThrowIfCancellationRequested();
        var requestsBackup = loadError?.Length > 0 && FallbackBackups.BeginAtOnce(store.Current, unit);
        await writes.UpdateAsync(target, unit.Repository, Record, cancellationToken);
        var sequel = requestsBackup ? "; the present files are backed up now, and become the latest backup" : "";
        return loadError?.Length > 0 ? $"the dump does not load: {loadError}{sequel}" : error;

        void Record(BackupRecord record)
        {
            record.Health.IsSuspect |= error.Length > 0;
            if (record.Id != unit.Id)
            {
                return;
            }

            record.VerifiedAt = time.GetUtcNow().ToTimestamp();
            record.VerifyError = error;
            if (requestsBackup)
            {
                // The volume may have no backup that can be restored.
                record.Run = record.IsRequested ? record.Run : "";
                record.IsRequested = true;
            }

            record.LoadError = loadError ?? record.LoadError;
            var isRestored = error.Length == 0 && (!isDump || loadError?.Length == 0);
            if (isRestored)
            {
                record.RestoredAt = record.VerifiedAt;
            }

            if (isRestored || isTrial)
            {
                record.Trial = new BackupTrial { EndedAt = record.VerifiedAt, SnapshotId = snapshot.Id };
                record.Trial.Unproven.AddRange(attempt.Unproven);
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
    private async Task<string> FindErrorAsync(Attempt attempt, CancellationToken cancellationToken)
    {
        var (target, unit, snapshot, _, _) = attempt;
        try
        {
            // With the operator's password, as a recovery would.
            var snapshots = await repositories.ListAsync(target, unit.Repository, cancellationToken);
            if (!snapshots.Any(other => other.Id == snapshot.Id))
            {
                return $"snapshot {BackupNames.ShortId(snapshot)} is no longer on the target, or cannot be read";
            }

            var repository = repositories.Open(target, unit.Repository);
            if (BaseBackups.StreamOf(store.Current, unit) is { } stream)
            {
                return await ReplayAsync(attempt, stream, cancellationToken);
            }

            if (unit.IsVolume)
            {
                var command = new BackupCommand { Verb = BackupCommand.Types.Verb.Verify };
                return await AskAgentAsync(attempt, command, cancellationToken);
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

    private async Task<string> ReplayAsync(Attempt attempt, WalStream stream, CancellationToken cancellationToken)
    {
        var point = await wal.ReachAsync(stream, attempt.Snapshot, cancellationToken);
        var nodeId = attempt.Request.NodeId.Length > 0 ? attempt.Request.NodeId : attempt.Unit.NodeId;
        var obstacle = point.Replay.End == 0
            ? "no WAL after its base backup can be reached"
            : ReplayRules.ObstacleOn(store.Current, nodeId, point);
        if (obstacle is not null)
        {
            throw UseCaseException.Precondition(obstacle);
        }

        var command = WalCommands.Replay(store.Current, stream.Volume, point);
        command.Verb = BackupCommand.Types.Verb.Verify;
        attempt.Replayed = point.Wal;
        return await AskAgentAsync(attempt with { Snapshot = point }, command, cancellationToken);
    }

    private async Task<string> AskAgentAsync(
        Attempt attempt, BackupCommand command, CancellationToken cancellationToken)
    {
        var (target, unit, snapshot, request, isTrial) = attempt;
        var nodeId = request.NodeId.Length > 0 ? request.NodeId : unit.NodeId;
        OperationPlans.RequireAgent(store.Current, nodeId);
        var password = await repositories.PasswordAsync(target, unit.Repository, cancellationToken);
        command.IsTrial = isTrial;
        command.Access = target.Access;
        var tried = ScratchLoads.AsRestored(store.Current, unit, snapshot);
        command.Items.Add(new BackupItem { Volume = unit.Volume, Password = password, Snapshot = tried });
        try
        {
            var reply = await agents.RunAsync(nodeId, command, cancellationToken);
            attempt.Unproven.AddRange(reply.Unproven);
            return "";
        }
        catch (NodeStreamException e) when (!e.IsTransient)
        {
            return e.Message;
        }
    }

    private static void RemoveScratch(BlobReplica blobs)
    {
        var path = Path.Combine(Path.GetDirectoryName(blobs.Directory.BlobPath)!, "verify");
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private sealed record Attempt(
        BackupTarget Target, BackupUnit Unit, BackupSnapshot Snapshot, VerifyBackupRequest Request, bool IsTrial)
    {
        public List<string> Unproven { get; } = [];

        public WalSpan? Replayed { get; set; }
    }
}

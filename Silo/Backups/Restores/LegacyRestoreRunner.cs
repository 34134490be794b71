using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>
/// Restores as release 53ae77b does, while a manager or the node still runs it. That replaces a volume's content for
/// good. Takes a row one step further, from whatever stage an earlier leader has left.
/// </summary>
internal sealed class LegacyRestoreRunner(
    ISwarmStore store,
    TargetRepositories repositories,
    IBackupAgents agents,
    VolumeOperations operations,
    VolumeArchives archives)
{
    /// <summary>Whether a step would do more than wait.</summary>
    public static bool HasWork(StoreView view, VolumeRestore restore) => restore.Stage switch
    {
        Stage.Waiting or Stage.Downloading => restore.TargetNodeId.Length > 0,
        Stage.Installing => view.Find<VolumeOperation>(restore.OperationId) is not { IsLocking: true },
        Stage.Loading => restore.IsLoadStarted || VolumeRestores.LoadOf(view, restore) is not null,
        _ => false,
    };

    /// <returns>The error that it has stored; null if the step has succeeded.</returns>
    public async Task<string?> StepAsync(VolumeRestore restore, RowWrites rows, CancellationToken cancellationToken)
    {
        try
        {
            await RunStageAsync(restore, UpdateAsync, cancellationToken);
            return null;
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
        {
            await rows.UpdateAsync<VolumeRestore>(
                restore.Id, row => RestoreFacts.IsActive(row)
                    ? VolumeRestores.Failed(row, e.Message)
                    : null, cancellationToken);
            return e.Message;
        }

        async Task UpdateAsync(Func<VolumeRestore, VolumeRestore> change)
        {
            var isStored = await rows.UpdateAsync<VolumeRestore>(
                restore.Id, row => IsCurrent(row) ? change(row) : null, cancellationToken);
            if (!isStored)
            {
                throw UseCaseException.Precondition("the restore was cancelled or changed");
            }
        }

        bool IsCurrent(VolumeRestore row) => RestoreFacts.IsActive(row) && row.TargetNodeId == restore.TargetNodeId;
    }

    private async Task<BackupCommand> WithSnapshotAsync(
        BackupCommand command, BackupTarget target, string volume, BackupSnapshot snapshot)
    {
        var password = await repositories.PasswordAsync(target, BackupNames.RepositoryOf(volume), default);
        command.Access = target.Access;
        command.Items.Add(new BackupItem { Volume = volume, Password = password, Snapshot = snapshot });
        return command;
    }

    private async Task RunStageAsync(
        VolumeRestore restore,
        Func<Func<VolumeRestore, VolumeRestore>, Task> update,
        CancellationToken cancellationToken)
    {
        var view = store.Current;
        var target = BackupWrites.TargetIn(view);
        if (restore.Stage == Stage.Installing)
        {
            if (view.Find<VolumeOperation>(restore.OperationId) is not { Error.Length: 0 })
            {
                throw UseCaseException.Precondition("the leader has changed while the volume was being replaced");
            }

            await update(VolumeRestores.Installed);
        }
        else if (restore.Stage != Stage.Loading)
        {
            await ReplaceAsync(target, restore, update, cancellationToken);
        }
        else if (restore.IsLoadStarted)
        {
            await update(VolumeRestores.Reloaded);
        }
        else if (VolumeRestores.LoadOf(view, restore) is { } load)
        {
            await WithSnapshotAsync(load, target, restore.Volume, restore.Snapshot);
            await update(row => new VolumeRestore(row) { IsLoadStarted = true, Note = "running the restore command" });
            await agents.RunAsync(restore.TargetNodeId, load, cancellationToken);
            await update(row => new VolumeRestore(row) { Stage = Stage.Done, Note = "" });
        }
    }

    private async Task ReplaceAsync(
        BackupTarget target,
        VolumeRestore restore,
        Func<Func<VolumeRestore, VolumeRestore>, Task> update,
        CancellationToken cancellationToken)
    {
        var snapshot = restore.Snapshot;
        VolumeRestores.RequireLoader(store.Current, restore);
        BackupCommands.RequireAgent(store.Current, restore.TargetNodeId);
        var hasSource = restore.SourceNodeId != restore.TargetNodeId
            && store.Current.LocalVolumes.ClaimsOn(restore.SourceNodeId).Any(claim => claim.Volume == restore.Volume);
        var request = new LocalVolumeRequest
        {
            Volume = restore.Volume,
            NodeId = restore.TargetNodeId,
            FromNodeId = hasSource ? restore.SourceNodeId : "",
            Force = restore.Force,
        };
        var approved = await operations.CheckAsync(Type.Restore, request, cancellationToken);
        if (approved.SourceNodeId != request.FromNodeId)
        {
            throw UseCaseException.Precondition($"the claims on volume {restore.Volume} have changed");
        }

        await update(row => new VolumeRestore(row) { Stage = Stage.Downloading, Note = "" });
        var command = new BackupCommand
        {
            Verb = BackupCommand.Types.Verb.Restore,
            Force = restore.Force,
            Labels = { archives.LabelsOf(approved) },
        };
        await WithSnapshotAsync(command, target, restore.Volume, snapshot);
        using var staged = await agents.StageAsync(restore.TargetNodeId, command, cancellationToken);
        await update(row => new VolumeRestore(row) { Note = "stopping the volume's tasks" });
        await archives.RunStoppedAsync(Type.Restore, request, InstallAsync, cancellationToken);
        await update(VolumeRestores.Installed);

        async Task InstallAsync(VolumeOperation operation, CancellationToken stop)
        {
            // A deposed leader fails here.
            await update(
                row => new VolumeRestore(row) { Stage = Stage.Installing, OperationId = operation.Id, Note = "" });
            var identity = CopyIdentities.InstalledBy(store.Current, operation, restore.Volume)?.Clone();

            // A dump may be loaded only in part, and the backups of that must not push it out of the retention.
            identity?.Lineage = snapshot.Mode == BackupMode.Command ? operation.Id : snapshot.Lineage;
            await staged.InstallAsync(identity, stop);
        }
    }
}

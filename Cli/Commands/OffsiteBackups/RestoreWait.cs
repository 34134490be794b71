using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.LocalVolumes;
using SwarmOrleans.Contracts;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Cli.Commands.OffsiteBackups;

/// <summary><c>volume restore --from-backup</c>: starts a restore, and shows its progress on standard error.</summary>
internal sealed class RestoreWait(GlobalOptions globals, ParseResult result)
{
    public async Task RunAsync(LocalVolumeRequest volume, string snapshot, CancellationToken cancellationToken)
    {
        var client = await OffsiteBackupCommands.ConnectAsync(globals, result, cancellationToken);
        var request = new RestoreFromBackupRequest
        {
            Volume = volume.Volume,
            Snapshot = snapshot,
            NodeId = volume.NodeId,
            FromNodeId = volume.FromNodeId,
            Force = volume.Force,
        };
        var restore = await client.RestoreFromBackupAsync(request, cancellationToken: cancellationToken);
        globals.OutlastsOutages = true;
        try
        {
            restore = await WaitAsync(restore, cancellationToken);
            if (restore.Stage == Stage.Failed || restore.Error.Length > 0)
            {
                throw new CommandException(
                    $"the restore of volume {restore.Volume} {BackupListing.ProgressOf(restore)}");
            }

            await WaitForTasksAsync(restore, cancellationToken);
        }
        catch (Exception e) when (BackupWait.IsInterruption(e))
        {
            throw new CommandException(
                $"{BackupWait.CauseOf(cancellationToken)}; the restore continues in the background. "
                + $"Check it with \"swarmctl backup ls\", or run \"swarmctl volume cancel {restore.Volume}\"");
        }

        globals.WriteResult(result, restore, $"Volume {restore.Volume}: {BackupListing.ProgressOf(restore)}.");
    }

    private async Task<VolumeRestore> WaitAsync(VolumeRestore restore, CancellationToken cancellationToken)
    {
        var client = new BackupControl.BackupControlClient(globals.Connect(result));
        var request = new GetVolumeRestoreRequest { Id = restore.Id };
        var shown = "";
        while (restore.Stage is not (Stage.Done or Stage.Failed))
        {
            var line = BackupListing.ProgressOf(restore);
            if (line != shown)
            {
                shown = line;
                await globals.Error.WriteLineAsync(line);
            }

            await Task.Delay(BackupWait.PollInterval, TimeProvider.System, cancellationToken);
            restore = await client.GetVolumeRestoreAsync(request, cancellationToken: cancellationToken);
        }

        return restore;
    }

    private async Task WaitForTasksAsync(VolumeRestore restore, CancellationToken cancellationToken)
    {
        if (restore.OperationId.Length == 0)
        {
            return;
        }

        var client = new LocalVolumeControl.LocalVolumeControlClient(globals.Connect(result));
        var request = new GetVolumeOperationRequest { Id = restore.OperationId };
        VolumeOperation operation;
        try
        {
            operation = await client.GetVolumeOperationAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // It ended long ago, while a dump was being loaded.
            return;
        }

        await new OperationWait(globals, result).RunAsync(operation, cancellationToken);
    }
}

using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>Follows a restore, and says which content is in place when it has ended.</summary>
internal sealed class RestoreWait(GlobalOptions globals, ParseResult result)
{
    /// <summary>The command goes on to remove the node with the old data, so no undo to it is offered.</summary>
    public bool RemovesSource { get; init; }

    /// <summary>Waits, and prints the result.</summary>
    /// <exception cref="CommandException">
    /// It has failed, a service has not started, or the wait was interrupted.
    /// </exception>
    public async Task FinishAsync(VolumeRestore first, CancellationToken cancellationToken)
    {
        var rows = await WaitAsync(first, cancellationToken);
        RequireSuccess(rows);
        if (globals.IsJson(result))
        {
            globals.WriteJson(rows);
        }

        Report(rows);
        await new ProtectionWait(rows, TimeProvider.System).RunAsync(globals, result, cancellationToken);
    }

    /// <summary>The same for a restore that the manager has returned as an operation.</summary>
    public async Task FinishAsync(VolumeOperation operation, CancellationToken cancellationToken)
    {
        var rows = await WaitAsync(operation, cancellationToken);
        RequireSuccess(rows);
        operation.Phase = Phase.Done;
        globals.WriteResult(result, operation, $"Completed the {operation.Title}.");
        Report(rows);
        await new ProtectionWait(rows, TimeProvider.System).RunAsync(globals, result, cancellationToken);
    }

    /// <summary>Waits until a cancelled restore has put back what it can.</summary>
    public async Task FinishCancelledAsync(VolumeOperation operation, CancellationToken cancellationToken)
    {
        var rows = await WaitAsync(operation, cancellationToken);
        if (!rows.TrueForAll(HasEnded))
        {
            RequireSuccess(rows);
        }

        var isBack = rows.TrueForAll(row => row.Progress is null or { Content: RestoreContent.Former });
        operation.Phase = Phase.Done;
        globals.WriteResult(result, operation, $"{(isBack ? "Rolled back" : "Ended")} the {operation.Title}.");
        Report(rows);
    }

    private static bool HasEnded(VolumeRestore row) => row.Stage is Stage.Done or Stage.Failed;

    private static bool IsStuck(VolumeRestore row) =>
        row.Progress is { Step: Step.Reverting, RevertError.Length: > 0, SourceNodeName.Length: 0 };

    private void Report(List<VolumeRestore> rows) =>
        RestoreReport.WriteResult(globals.IsJson(result) ? globals.Error : globals.Output, rows, RemovesSource);

    private void RequireSuccess(List<VolumeRestore> rows)
    {
        var first = rows[0];
        var startError = first.Plan?.StartError ?? "";
        if (first.Error.Length == 0 && startError.Length == 0)
        {
            return;
        }

        if (first.Progress is not null)
        {
            RestoreReport.WriteResult(globals.Error, rows);
        }

        var subject = rows.Count == 1 ? $"the restore of volume {first.Volume}" : "the restore";
        if (first.Progress?.Source == RestoreProgress.Types.Source.Upgrade)
        {
            subject = $"the upgrade of {first.Plan!.Upgrade.ServiceName}";
        }

        throw new CommandException(first.Error.Length == 0
            ? $"{subject} is complete, but {startError}"
            : $"{subject} failed: {first.Error}{(startError.Length > 0 ? "; " : "")}{startError}");
    }

    private Task<List<VolumeRestore>> WaitAsync(
        VolumeOperation operation, CancellationToken cancellationToken) => WaitAsync(
        new VolumeRestore { Id = operation.RestoreId, Volume = operation.Volumes[0], Progress = new RestoreProgress() },
        cancellationToken);

    private async Task<List<VolumeRestore>> WaitAsync(VolumeRestore first, CancellationToken cancellationToken)
    {
        var wait = new BackgroundWait(globals, result);
        var request = new GetVolumeRestoreRequest { Id = first.Id };
        var rows = new List<VolumeRestore>();
        var work = first.Progress?.Source == RestoreProgress.Types.Source.Upgrade ? "upgrade" : "restore";
        var advice = $"the {work} continues in the background. "
            + $"Check it with \"swarmctl backup ls\", or run \"swarmctl volume cancel {first.Volume}\"";
        await wait.RunAsync(HasEndedAsync, advice, cancellationToken);
        return rows;

        async Task<bool> HasEndedAsync(CallInvoker manager)
        {
            var options = new CallOptions(cancellationToken: cancellationToken);
            var restores = new RestoreControl.RestoreControlClient(manager);
            rows = [.. (await restores.GetRestoreAsync(request, options)).Volumes];
            var open = rows.FindAll(row => row.Progress is not { IsStepDone: true });
            if (HasEnded(rows[0]) || (open.Count > 0 && open.TrueForAll(IsStuck)))
            {
                return true;
            }

            wait.Show(rows[0].Progress is null ? BackupListing.ProgressOf(rows[0]) : RestoreReport.StepOf(rows));
            return false;
        }
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a node is asked in each step of a restore, and what its reply changes. Pure.</summary>
public static class RestoreCommands
{
    /// <summary>The command that is due, without the target's access; null if there is none.</summary>
    public static RestoreCommand? DueFor(StoreView view, VolumeRestore row)
    {
        if (row.Progress is not { IsStepDone: false } progress || !view.IsConnected(row.TargetNodeId))
        {
            return null;
        }

        return progress.Step switch
        {
            Step.Downloading or Step.Installing when progress.Source == Source.Upgrade =>
                UpgradeCommands.DueFor(view, row),
            Step.Downloading when row.Bind is not null && !IsNextDownload(view, row) => null,
            Step.Downloading when progress.Source is Source.Snapshot or Source.Remainder =>
                Of(view, row, Verb.Download),
            Step.Downloading when progress.Source == Source.SetAside => Of(view, row, Verb.Reuse),
            Step.Installing => KeptAccounts.InstallOf(view, row),
            Step.Loading when row.IsLoadStarted || VolumeRestores.LoadOf(view, row) is not null =>
                Of(view, row, Verb.Load),
            Step.Reverting when !RestoreClaims.TasksUsing(view, row).Any(IsStopping) => Of(view, row, Verb.Revert),
            Step.Finishing or Step.Ended => Of(view, row, Verb.Finish),
            _ => null,
        };

        // Nothing stops a one-off task, so the agent's refusal has to name it.
        bool IsStopping(SwarmTask task) => task.NodeId == row.TargetNodeId && task.Spec.OneOff is null;
    }

    /// <summary>A command about the row's volume.</summary>
    public static RestoreCommand Of(StoreView view, VolumeRestore row, Verb verb)
    {
        var mounts = RestoreFacts.UsersOf(view, row).SelectMany(service => service.Spec.Task.Container?.Mounts ?? []);
        return new RestoreCommand
        {
            Verb = verb,
            Volume = row.Volume,
            Bind = row.Bind,
            OperationId = row.OperationId,
            AsideName = row.Progress.AsideName,
            Sequence = row.Progress.Sequence,
            Force = row.Force,
            Labels = { mounts.FirstOrDefault(mount => mount.Source == row.Volume)?.VolumeOptions?.Labels ?? [] },
            Identity = row.Progress.Identity,
            LoadsDump = row.Progress.LoadsDump,
            Layout = row.Progress.Layout,
            Backup = BackupCommandOf(view, row, verb),
            KeepsOnly = KeptBy(view, row),
            Upgrade = row.Progress.Source == Source.Upgrade && row.Plan is not null ? new UpgradeCommand() : null,
            KeepsEmpty = verb == Verb.Finish && IsPartOfWayBack(view, row),
            ReportsReplayFault = verb == Verb.Download && row.IsRecovery,
            KeepsAccounts = KeptAccounts.AppliesTo(view, row),
            KeepsSettings = row.IsCopy() && view.Find<VolumeRestore>(row.GroupId())?.Plan?.IsProject == true,
        };
    }

    /// <summary>The row after its node has done its part of the step.</summary>
    public static VolumeRestore Answered(VolumeRestore row, RestoreReply reply)
    {
        var next = row.Clone();
        var progress = next.Progress;
        progress.IsStepDone = true;
        progress.RevertError = "";
        progress.Warning = reply.Warning.Length > 0 ? reply.Warning : progress.Warning;
        progress.Fork = reply.Fork ?? progress.Fork;
        UpgradeCommands.Complete(next.Plan?.Upgrade, reply);
        if (progress.Step is Step.Installing or Step.Reverting)
        {
            progress.Identity = reply.Identity;
        }

        var isDecisive = progress.Step <= Step.Reverting || progress.Content == RestoreContent.Unknown;
        if (isDecisive)
        {
            progress.Content = reply.Content;
        }

        // What a failed undo leaves aside still belongs to the restore that it was to undo.
        var isOfUndone = progress.Source == Source.SetAside && reply.Content != RestoreContent.Restored;
        progress.AsidePath = isOfUndone ? "" : reply.AsidePath;
        if (isDecisive && row is { Stage: Stage.Failed, ReplacesUnfinished: false, IsRecovery: false })
        {
            next.Stage = reply.Content == RestoreContent.Former ? Stage.Done : Stage.Failed;
        }

        return next;
    }

    // A recovery has no server to keep running, and would repeat a refused download without end.
    private static BackupCommand? BackupCommandOf(StoreView view, VolumeRestore row, Verb verb) => verb switch
    {
        Verb.Download when row.Progress.Source == Source.Remainder => null,
        Verb.Download when row.Snapshot?.Replay is not null =>
            WalCommands.Replay(view, row.Progress.BackupOf, row.Snapshot),
        Verb.Download when row.IsRecovery => new BackupCommand(),
        Verb.Download => new BackupCommand { ClosingLine = DumpLoaders.PresetOf(view, row)?.ClosingLine ?? "" },
        Verb.Load => VolumeRestores.LoadOf(view, row),
        _ => null,
    };

    // Only its node knows the disk of a bind mount, and checks the room once the downloads before it have taken theirs.
    private static bool IsNextDownload(StoreView view, VolumeRestore row) => RestoreFacts.GroupOf(view, row)
        .Where(other => other.TargetNodeId == row.TargetNodeId && other.Progress is { IsStepDone: false })
        .MinBy(other => other.Bind is not null)?.Id == row.Id;

    // An undo is whole only if it also empties the volumes that were empty.
    private static bool IsPartOfWayBack(StoreView view, VolumeRestore row)
    {
        var others = RestoreFacts.GroupOf(view, row).Where(other => other.Id != row.Id && !other.IsReadOnly());
        return row.Swaps()
            && !row.ChangesNode()
            && (row.Progress.Source == Source.SetAside
                || others.Any(other => other.ChangesNode() || other.Progress.AsidePath.Length > 0));
    }

    private static RestoreContent KeptBy(StoreView view, VolumeRestore row)
    {
        if (row.Progress.Outcome != Outcome.Succeeded)
        {
            return row.Progress.Source == Source.SetAside ? RestoreContent.Unknown : RestoreContent.Former;
        }

        var plan = view.Find<VolumeRestore>(row.GroupId())?.Plan;
        var discards = plan is { DiscardsFormer: true, StartError.Length: 0 }
            && !plan.Services.Any(entry => entry is { StaysStopped: true, WasRunning: true });
        return discards ? RestoreContent.Restored : RestoreContent.Unknown;
    }
}

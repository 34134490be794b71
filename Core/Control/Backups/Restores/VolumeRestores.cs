using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>The decisions about restores from the backup target (BAK-5, BAK-6). Pure.</summary>
public static class VolumeRestores
{
    /// <summary>A new row for a checked operation, without its snapshot.</summary>
    public static VolumeRestore For(StoreView view, VolumeOperation operation, string id)
    {
        OperationPlans.RequireAgent(view, operation.TargetNodeId);
        var ofGlobals = GlobalMounts.WritersIn(view).Select(user => user.Claim)
            .Where(claim => claim.Volume == operation.Volumes[0] && claim.NodeId == operation.TargetNodeId);
        var claims = view.LocalVolumes.ClaimsOf(operation.Volumes[0])
            .Where(claim => operation.NodeIds.Contains(claim.NodeId))
            .Concat(ofGlobals);
        return new VolumeRestore
        {
            Id = id,
            Volume = operation.Volumes[0],
            SourceNodeId = operation.SourceNodeId,
            TargetNodeId = operation.TargetNodeId,
            TargetNodeName = operation.TargetNodeName,
            Force = operation.Force,
            ClaimIds = { claims.Select(claim => claim.Id).Order(StringComparer.Ordinal) },
        };
    }

    /// <summary>
    /// Stores a user's restore. It takes the place of one that has failed, or that a recovery awaits.
    /// </summary>
    /// <exception cref="UseCaseException">Another operation is at work.</exception>
    public static StoreTransaction Begin(StoreView view, IReadOnlyList<VolumeRestore> rows)
    {
        var transaction = new StoreTransaction();
        if (rows.Any(row => row.Snapshot is not null))
        {
            transaction.RequireUnchanged(BackupWrites.TargetIn(view));
        }

        var unfinished = view.All<VolumeRestore>().Where(row => row.Stage != Stage.Done).ToList();
        foreach (var row in rows)
        {
            var replaced = unfinished.FindAll(other => other.Volume == row.Volume
                && (other.TargetNodeId == row.TargetNodeId || other.ClaimIds.Any(row.ClaimIds.Contains)));
            foreach (var other in replaced)
            {
                Replace(transaction, other);
                unfinished.Remove(other);
            }

            OperationPlans.RequireUnlocked(view, row.TargetNodeId, row.Volume);

            // If the new one fails too, the volume must still not count as whole.
            transaction.Create(new VolumeRestore(row) { ReplacesUnfinished = replaced.Count > 0 });
        }

        return transaction;
    }

    /// <exception cref="UseCaseException">The snapshot is a dump, and no service has a restore command.</exception>
    public static void RequireLoader(StoreView view, VolumeRestore restore)
    {
        if (restore.Snapshot.Mode == BackupMode.Command && LoaderOf(view, restore) is null)
        {
            var label = restore.Snapshot.Contents?.Preset is { Length: > 0 } preset
                ? $"{BackupNames.ModeLabel}={preset}"
                : BackupNames.RestoreCommandLabel;
            throw UseCaseException.Precondition(
                $"backup {BackupNames.ShortId(restore.Snapshot)} is the output of a command, and no service that "
                + $"claims volume {restore.Volume} has the label {label}");
        }
    }

    /// <summary>The command that loads the dump, without its target and item; null while no task is ready.</summary>
    public static BackupCommand? LoadOf(StoreView view, VolumeRestore restore)
    {
        var claim = LoaderOf(view, restore);
        if (claim?.NodeId != restore.TargetNodeId || BackupCommands.LoadingTaskOf(view, claim) is not { } task)
        {
            return null;
        }

        return DumpCommands.LoadOf(view, task, restore.Snapshot);
    }

    /// <summary>The row after a step has failed.</summary>
    public static VolumeRestore Failed(VolumeRestore restore, string error)
    {
        var failed = new VolumeRestore(restore) { Error = error, Note = "" };
        if (restore.Stage == Stage.Loading)
        {
            failed.Stage = Stage.Failed;
            failed.Error = $"{error}; the volume may have a part of the dump";
        }
        else if (restore is { IsRecovery: true, Stage: Stage.Installing })
        {
            // The volume was empty and its services are held, so whatever it has now is from this restore.
            failed.Stage = Stage.Waiting;
            failed.Force = true;
        }
        else if (restore.IsRecovery)
        {
            failed.Stage = Stage.Waiting;
        }
        else if (restore.Stage == Stage.Installing)
        {
            failed.Stage = Stage.Failed;
            failed.Error = $"{error}; the volume has either its old content or the whole new one";
        }
        else
        {
            failed.Stage = restore.ReplacesUnfinished ? Stage.Failed : Stage.Done;
        }

        return failed;
    }

    /// <summary>The row after a restore of 0.2.0 was given up. A recovery begins its restore again.</summary>
    public static VolumeRestore Abandoned(VolumeRestore restore) => Failed(
        restore,
        "it was begun in the way of version 0.2.0, which this version cannot continue; restore the volume again");

    /// <summary>Adds the end of a volume's restores to a transaction, and returns one of them, or null.</summary>
    internal static VolumeRestore? Cancel(StoreTransaction transaction, StoreView view, LocalVolumeRequest request)
    {
        var restores = view.All<VolumeRestore>()
            .Where(restore => restore.Volume == request.Volume && restore.Stage != Stage.Done)
            .Where(
                r => request.NodeId.Length == 0 || request.NodeId == r.SourceNodeId
                    || request.NodeId == r.TargetNodeId)
            .ToList();
        if (restores.Find(RestoreFacts.IsInProgress) is { } active)
        {
            var draft = new RestoreDraft(view, active, active.Meta.UpdatedAt.ToDateTimeOffset(), transaction);
            RestoreSteps.Cancel(draft);
            draft.Finish();
            return draft.Edit(active);
        }

        foreach (var restore in restores)
        {
            transaction.Update(
                new VolumeRestore(restore) { Stage = Stage.Done, Note = "", Error = "it was cancelled" });
        }

        return restores.FirstOrDefault();
    }

    /// <summary>The claim whose service has a restore command; null if none has.</summary>
    internal static VolumeClaim? LoaderOf(StoreView view, VolumeRestore restore) =>
        restore.ClaimsIn(view).Find(c => CanLoad(view, c) && BackupUnits.MayChoose(view, c));

    private static void Replace(StoreTransaction transaction, VolumeRestore other)
    {
        if (other is not ({ Stage: Stage.Failed } or { Stage: Stage.Waiting, IsRecovery: true }))
        {
            throw RestoreFacts.InProgress(other);
        }

        // Its row may be all that lists what it has set aside.
        if (other is { Progress: not null, IsRecovery: false })
        {
            transaction.Update(new VolumeRestore(other) { Stage = Stage.Done });
        }
        else
        {
            transaction.Remove(other);
        }
    }

    private static bool CanLoad(StoreView view, VolumeClaim claim) =>
        DumpCommands.CanLoad(view.FindByName<Service>(claim.Service)?.ActiveSpec());
}

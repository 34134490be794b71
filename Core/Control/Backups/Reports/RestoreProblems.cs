using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems that restores leave. Pure.</summary>
public static class RestoreProblems
{
    private static readonly TimeSpan AdviceDelay = TimeSpan.FromDays(7);

    /// <summary>Assesses every restore.</summary>
    public static List<Symptom> Of(StoreView view, DateTimeOffset now)
    {
        var symptoms = view.All<VolumeRestore>()
            .OrderByDescending(row => row.Meta.Version.Index)
            .Select(row => OfRevert(view, row) ?? OfFailure(view, row) ?? ReturnedCopies.SymptomOf(view, row, now))
            .Concat(RestoreFacts.SetAsideIn(view).Select(row => OfSetAside(view, row, now)))
            .Concat(view.All<Service>().Select(service => OfMigration(view, service, now)));
        return [.. symptoms.OfType<Symptom>().DistinctBy(symptom => symptom.Id)];
    }

    /// <summary>
    /// A service that a restore has stopped. That is never listed and wakes nobody, but "No problems" would be untrue.
    /// </summary>
    internal static void AddHold(Assessment assessment, StoreView view, Service service)
    {
        var row = view.Find<VolumeRestore>(service.RestoreHold);
        if (row?.Plan?.Services.Any(entry => entry.Id == service.Id && entry.WasRunning) == true)
        {
            var cause = $"it is stopped until the data of {row.Volume} is in place";
            var wait = Remedy.Manual("wait until that operation has ended");
            var symptom = new Symptom(ProblemKinds.Restore, Severity.Critical, ProblemObjects.Of(service), cause, wait);
            assessment.Add(symptom with { Delay = Symptom.Unlimited });
        }
    }

    private static Symptom? OfRevert(StoreView view, VolumeRestore row)
    {
        if (row.Progress is not { Step: Step.Reverting, RevertError.Length: > 0 } progress)
        {
            return null;
        }

        var repair = view.Find<Node>(row.TargetNodeId) is { } node && !view.IsConnected(node.Id)
            ? MachineRemedies.Start(view, node)
            : Remedy.Manual("remove the cause");
        var cause = $"its restore has failed, and its former content cannot be put back yet: {progress.RevertError}";
        var giveUp = Remedy.Run("start its services on whichever content is in place", CancelLine(row));
        return SymptomOf(row, ProblemKinds.Restore, Severity.Critical, cause, repair, giveUp);
    }

    private static Symptom? OfFailure(StoreView view, VolumeRestore row)
    {
        if (row.Stage == Stage.Done || row.Error.Length == 0 || (row.IsInProgress() && !row.IsRecovery))
        {
            return null;
        }

        var backup = row.Snapshot is null ? SnapshotChoice.Latest : BackupNames.ShortId(row.Snapshot);
        var target = CommandWords.OfNode(view, row.TargetNodeId);
        var again = $"volume restore {CommandWords.Quote(row.Volume)} --from-backup {backup} --node {target} --force";
        var isUp = view.IsConnected(row.TargetNodeId);
        var isOfBackup = row.Progress is null || (row.Snapshot is not null && row.Progress.BackupOf == row.Volume);
        var canUndo = isUp && row.Progress?.Content == RestoreContent.Restored && RestoreFacts.HasSetAside(view, row);
        Remedy[] remedies =
        [
            RestoreRemedies.Undo(view, "put the former content back", RestoreFacts.Shorten(row.GroupId())).If(canUndo),
            Remedy.Run("remove the cause, and restore it again", again).If(isUp && isOfBackup).Repeating(view, row),
            Remedy.Manual("restore it on a node that is READY").If(!isUp),
            Remedy.Run("give up", CancelLine(row)).Losing("what has not been restored"),
        ];
        return SymptomOf(
            row, ProblemKinds.Restore, Severity.Critical, $"its restore has failed: {row.Error}", remedies);
    }

    private static Symptom? OfSetAside(StoreView view, VolumeRestore row, DateTimeOffset now)
    {
        var since = row.Progress.EndedAt.ToDateTimeOffset();
        var cause = $"the content that a restore set aside on {since:u} still takes space on {row.TargetNodeName}";
        var volumes = RestoreFacts.GroupOf(view, row).Where(other => RestoreFacts.HasSetAside(view, other));
        var discard = Remedy.Run("delete it", $"backup discard {RestoreFacts.Shorten(row.GroupId())}")
            .Losing($"the way back from that restore of {string.Join(", ", volumes.Select(other => other.Volume))}");
        return now - since < AdviceDelay
            ? null
            : SymptomOf(row, ProblemKinds.SetAside, Severity.Advice, cause, discard);
    }

    private static Symptom? OfMigration(StoreView view, Service migration, DateTimeOffset now)
    {
        var dataTime = migration.UndoneMigration?.DataTime;
        if (dataTime is null || migration.PendingDelete || !UndoneMigrations.IsDue(view, migration))
        {
            return null;
        }

        var rollback = UndoneMigrations.RollbackOf(view, migration, dataTime);
        return new Symptom(
            ProblemKinds.Restore,
            Severity.Warning,
            ProblemObjects.Of(migration),
            $"the data was restored to {dataTime.ToDateTimeOffset():u}, before the last run of this migration",
            Remedy.Run("return to the release of that time", rollback ?? "")
                .RollingBackTo(view, UndoneMigrations.ReleaseAt(view, migration, dataTime), now),
            Remedy.Manual($"run it again with {UndoneMigrations.DeploymentOf(migration)}"));
    }

    private static string CancelLine(VolumeRestore row) => $"volume cancel {CommandWords.Quote(row.Volume)}";

    /// <summary>A problem of a row's volume.</summary>
    internal static Symptom SymptomOf(
        VolumeRestore row, string kind, Severity severity, string cause, params Remedy[] remedies)
    {
        var subject = new ProblemObject { Type = ProblemObject.Types.Type.Volume, Id = row.Volume, Name = row.Volume };
        return new Symptom(kind, severity, subject, cause, remedies) { Id = $"{kind}/{row.Id}" };
    }
}

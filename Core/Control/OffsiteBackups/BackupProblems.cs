using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Recovering;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>The problems of off-site backups, restores and recoveries. Pure.</summary>
public static class BackupProblems
{
    private const int MaxNamed = 5;

    private static readonly TimeSpan RecentTime = TimeSpan.FromDays(7);

    /// <summary>Assesses every unit and restore.</summary>
    public static List<Symptom> Of(StoreView view, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(view);
        var symptoms = view.All<VolumeRestore>().Select(restore => Of(view, restore)).OfType<Symptom>().ToList();
        if (view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true })
        {
            return symptoms;
        }

        var units = BackupUnits.Of(view).FindAll(unit => unit.Mode != BackupMode.Off);
        if (view.Find<BackupTarget>(BackupTarget.RowId) is { } target)
        {
            symptoms.AddRange(units.Select(unit => Of(view, unit, target.Settings, now)).OfType<Symptom>());
            return symptoms;
        }

        var volumes = units.Where(u => u.IsVolume && u.Repository.Length > 0).Select(u => u.Volume).Distinct().ToList();
        if (volumes.Count > 0)
        {
            var more = volumes.Count > MaxNamed ? $" and {volumes.Count - MaxNamed} more" : "";
            symptoms.Add(new Symptom(
                ProblemKinds.NoBackup,
                Severity.Advice,
                ProblemObjects.Cluster,
                $"these volumes have no backup: {string.Join(", ", volumes.Take(MaxNamed))}{more}",
                "run \"swarmctl backup enable TARGET --password-file FILE\""));
        }

        return symptoms;
    }

    internal static bool IsRecent(Meta meta, DateTimeOffset now) =>
        now - meta.UpdatedAt?.ToDateTimeOffset() < RecentTime;

    private static Symptom? Of(StoreView view, BackupUnit unit, BackupSettings settings, DateTimeOffset now)
    {
        if (unit.Exclusion.Length > 0)
        {
            var remedy = $"back it up yourself, use a named volume, or set the label {BackupNames.ModeLabel}=off";
            return unit.Service is null
                ? null
                : SymptomOf(
                    unit, ProblemKinds.NoBackup, Severity.Advice, $"it is not backed up: {unit.Exclusion}", remedy);
        }

        var status = view.Find<BackupRecord>(unit.Id) ?? new BackupRecord();
        var run = $"run \"swarmctl backup run {unit.Name}\"";
        var last = status.LastGood is { } good
            ? $"the last good one is from {good.Snapshot.Time.ToDateTimeOffset():u}"
            : "there is no good one";
        if (status.Error.Length > 0)
        {
            return Warning(
                ProblemKinds.BackupFailed, $"failed, and {last}: {status.Error}", $"remove the cause, and {run}");
        }

        if (status.VerifyError.Length > 0)
        {
            var verify = $"{run}, then \"swarmctl backup verify {unit.Name}\"";
            return Warning(ProblemKinds.BackupFailed, $"cannot be restored: {status.VerifyError}", verify);
        }

        if (now > BackupTimes.OverdueAt(unit, status, settings, now))
        {
            return Warning(
                ProblemKinds.BackupOverdue, $"is overdue, and {last}", $"see \"swarmctl backup ls\", and {run}");
        }

        if (status.Warning.Length > 0)
        {
            return Warning(ProblemKinds.BackupFailed, $"is good, but {status.Warning}", $"remove the cause, and {run}");
        }

        return unit.IsVolume && status.LastGood is null
            ? SymptomOf(unit, ProblemKinds.NoBackup, Severity.Advice, "it has no backup yet", run)
            : null;

        Symptom Warning(string kind, string predicate, string remedy) =>
            SymptomOf(unit, kind, Severity.Warning, $"the backup of {unit.Title} {predicate}", remedy);
    }

    private static Symptom? Of(StoreView view, VolumeRestore restore)
    {
        var volume = restore.Volume;
        var subject = new ProblemObject { Type = ProblemObject.Types.Type.Volume, Id = volume, Name = volume };
        var id = $"{ProblemKinds.Restore}/{restore.Id}";
        if (restore.Stage != Stage.Done && restore.Error.Length > 0)
        {
            var remedy = $"run \"swarmctl volume restore {volume} --from-backup ID --node NODE --force\", "
                + $"or give up with \"swarmctl volume cancel {volume}\"";
            var cause = $"its restore has failed: {restore.Error}";
            return new Symptom(ProblemKinds.Restore, Severity.Critical, subject, cause, remedy) { Id = id };
        }

        if (SurvivingCopies.LateOne(view, restore) is not { } late)
        {
            return null;
        }

        var node = view.NodeName(late.NodeId);
        var time = restore.Snapshot.Time.ToDateTimeOffset();
        return new Symptom(
            ProblemKinds.Restore,
            Severity.Warning,
            subject,
            $"it was restored from the backup of {time:u}, and {node} has since returned with what was written later",
            $"use that copy with \"swarmctl volume claim {volume} --node {node}\", "
            + $"or delete it with \"swarmctl volume rm {volume} --node {node}\"")
        {
            Id = id,
        };
    }

    private static Symptom SymptomOf(BackupUnit unit, string kind, Severity severity, string cause, string remedy)
    {
        var volume = new ProblemObject
        {
            Type = ProblemObject.Types.Type.Volume,
            Id = unit.Volume,
            Name = unit.Volume,
            Stack = ProblemObjects.StackOf(unit.Service),
        };
        var subject = unit.IsVolume ? volume : ProblemObjects.Cluster;
        return new Symptom(kind, severity, subject, cause, remedy) { Id = $"{kind}/{unit.Id}" };
    }
}

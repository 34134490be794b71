using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems of off-site backups, restores and recoveries. Pure.</summary>
public static class BackupProblems
{
    private const int MaxNamed = 5;

    private static readonly TimeSpan RecentTime = TimeSpan.FromDays(7);

    internal static Remedy Enable { get; } =
        Remedy.Manual("choose a target, and run \"swarmctl backup enable TARGET --password-file FILE\"");

    /// <summary>Assesses every unit and restore.</summary>
    public static List<Symptom> Of(StoreView view, DateTimeOffset now)
    {
        var symptoms = RestoreProblems.Of(view, now);
        if (view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true })
        {
            return symptoms;
        }

        var units = BaseBackups.WithAllUnits(view).FindAll(unit => unit.Mode != BackupMode.Off);
        if (view.Find<BackupTarget>(BackupTarget.RowId) is { } target)
        {
            symptoms.AddRange(units.Select(unit => Of(view, unit, target.Settings, now)).OfType<Symptom>());
            var included = units.FindAll(unit => unit.Exclusion.Length == 0);
            symptoms.AddRange(RepositoryProblems.Of(view, target, included, now));
            symptoms.AddRange(units.Select(unit => WalProblems.Of(view, unit, units, now)).OfType<Symptom>());
            included.RemoveAll(unit => unit.Mode == BackupMode.Base);
            symptoms.AddRange(included.Select(unit => DoubtProblems.Of(view, unit)).OfType<Symptom>());
            if (DoubtProblems.OfOwnDisk(view, target, included) is { } ownDisk)
            {
                symptoms.Add(ownDisk);
            }

            symptoms.AddRange(included.Select(unit => CoverageProblems.OfMountPoints(view, unit)).OfType<Symptom>());
            symptoms.AddRange(included.Select(unit => DumpProblems.Of(view, unit)).OfType<Symptom>());
            symptoms.AddRange(included.Select(unit => LimitProblems.Of(view, unit)).OfType<Symptom>());
            return symptoms;
        }

        // Enabling backups would not cover these.
        var uncovered = units.FindAll(unit => unit.Gap is BackupGap.DriverOptions or BackupGap.Unmounted);
        symptoms.AddRange(uncovered.Select(unit => CoverageProblems.Of(unit, areBackupsOn: false)).OfType<Symptom>());
        var volumes = units.Except(uncovered)
            .Where(unit => unit.IsVolume && unit.Repository.Length > 0)
            .Select(unit => unit.Volume)
            .Distinct()
            .ToList();
        if (volumes.Count > 0)
        {
            var more = volumes.Count > MaxNamed ? $" and {volumes.Count - MaxNamed} more" : "";
            symptoms.Add(new Symptom(
                ProblemKinds.NoBackup,
                Severity.Advice,
                ProblemObjects.Cluster,
                $"these volumes have no backup: {string.Join(", ", volumes.Take(MaxNamed))}{more}",
                Enable));
        }

        return symptoms;
    }

    internal static bool IsRecent(Meta meta, DateTimeOffset now) =>
        now - meta.UpdatedAt?.ToDateTimeOffset() < RecentTime;

    private static Symptom? Of(StoreView view, BackupUnit unit, BackupSettings settings, DateTimeOffset now)
    {
        if (unit.Gap == BackupGap.NotStreamed || BaseBackups.LacksStream(view, unit))
        {
            return null;
        }

        if (unit.Exclusion.Length > 0)
        {
            return CoverageProblems.Of(unit, areBackupsOn: true);
        }

        var status = view.Find<BackupRecord>(unit.Id) ?? new BackupRecord();
        var backUp = RemedyActions.BackUp(unit.Name);
        var command = backUp.Arguments();
        var run = Remedy.Do("take one", backUp);
        var retry = Remedy.Do("remove the cause, and take another", backUp);
        if (view.Find<Node>(unit.NodeId) is { Status.State: NodeStatus.Types.State.Down } down)
        {
            run = MachineRemedies.Start(view, down);
            retry = run;
        }

        var last = BackupDoubts.LastGoodOf(status) is { } good
            ? $"the last good one is from {good.Snapshot.Time.ToDateTimeOffset():u}"
            : "there is no good one";
        if (status.Error.Length > 0)
        {
            return Warning(ProblemKinds.BackupFailed, $"failed, and {last}: {status.Error}", retry);
        }

        if (status.VerifyError.Length > 0)
        {
            var verify = Remedy.Run("take and check another", command, $"backup verify {unit.Name}");
            return Warning(ProblemKinds.BackupFailed, $"cannot be restored: {status.VerifyError}", verify);
        }

        if (status.LoadError.Length > 0)
        {
            var step = unit.Preset.Length > 0 ? "remove the cause" : "correct its backup and restore commands";
            var load = Remedy.Run(
                $"{step}, then take and load another",
                command,
                $"backup verify --load {unit.Name}");
            var fallback = FallbackBackups.Describe(view, unit, status);
            return Warning(ProblemKinds.BackupFailed, $"does not load: {status.LoadError}; {fallback}", load);
        }

        if (now > BackupTimes.OverdueAt(unit, status, settings, now))
        {
            var reason = BackupQueue.IsBeingRestored(view, unit) ? " because a restore is unfinished" : "";
            return Warning(ProblemKinds.BackupOverdue, $"is overdue{reason}, and {last}", run);
        }

        if (status is { Warning.Length: > 0, LastGood.Snapshot.Doubt: not BackupDoubt.Unsaved })
        {
            return Warning(ProblemKinds.BackupFailed, $"is good, but {status.Warning}", retry);
        }

        if (BackupTrials.ObstacleOf(unit, status) is { } obstacle)
        {
            var cause = $"the backup of {unit.Title} needs a test, but its trial restore was skipped: {obstacle}";
            return SymptomOf(unit, ProblemKinds.BackupFailed, Severity.Advice, cause, retry);
        }

        return unit is { IsVolume: true, Mode: not BackupMode.Base } && status.LastGood is null
            ? SymptomOf(unit, ProblemKinds.NoBackup, Severity.Advice, "it has no backup yet", run)
            : null;

        Symptom Warning(string kind, string predicate, Remedy remedy) =>
            SymptomOf(unit, kind, Severity.Warning, $"the backup of {unit.Title} {predicate}", remedy);
    }

    internal static Symptom SymptomOf(
        BackupUnit unit, string kind, Severity severity, string cause, params Remedy[] remedies)
    {
        var volume = new ProblemObject
        {
            Type = ProblemObject.Types.Type.Volume,
            Id = unit.Volume,
            Name = unit.Volume,
            Stack = ProblemObjects.StackOf(unit.Service),
        };
        var subject = unit.IsVolume ? volume : ProblemObjects.Cluster;
        return new Symptom(kind, severity, subject, cause, remedies)
        {
            Id = $"{kind}/{unit.Id}",
            CausedBy = severity == Severity.Advice
                ? []
                : [ProblemIds.OfDownNode(unit.NodeId), RepositoryProblems.SupersededId],
        };
    }
}

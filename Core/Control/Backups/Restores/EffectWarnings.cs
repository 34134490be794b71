using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;
using AffectedService = SwarmOrleans.Contracts.RestorePlan.Types.AffectedService;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>The warnings that follow from the finished rows of a restore. Pure.</summary>
internal static class EffectWarnings
{
    /// <summary>What happens to the volumes.</summary>
    public static IEnumerable<RestoreWarning> Of(StoreView view, List<VolumeRestore> rows)
    {
        if (rows[0].IsRecovery)
        {
            return OfSizeDrops(view, rows);
        }

        return rows.Where(row => row.Snapshot is not null).SelectMany(row => OfDatabase(view, row))
            .Concat(ManualSteps.WarningsOf(view, rows))
            .Concat(rows.SelectMany(row => OfPlace(view, row)))
            .Concat(OfSizeDrops(view, rows));
    }

    /// <summary>What happens to the services.</summary>
    public static IEnumerable<RestoreWarning> OfServices(
        StoreView view, List<VolumeRestore> rows, List<AffectedService> services)
    {
        var hasKnownAge = rows[0].Progress.Source != Source.Archive && !rows[0].IsCopy();
        foreach (var migration in services.Where(entry => entry is { IsMigration: true, RunsAgain: false }))
        {
            if (migration.IsUndone && hasKnownAge)
            {
                yield return new(Migration, $"the data is older than the last run of migration {migration.Name}");
            }

            if (migration.IsHeld && UndoneMigrations.IsUnfinished(view, view.Find<Service>(migration.Id)!))
            {
                yield return new(
                    Migration, $"migration {migration.Name} has not finished; it is stopped until the next deployment");
            }
        }

        var stopped = services.FindAll(entry => entry is { StaysStopped: true, WasRunning: true });
        if (stopped.Count > 0)
        {
            var names = string.Join(", ", stopped.Select(entry => entry.Name));
            yield return new(Migration, $"these services will stay stopped: {names}");
        }
    }

    private static IEnumerable<RestoreWarning> OfDatabase(StoreView view, VolumeRestore row)
    {
        if (row.GetsDump() && !row.Progress.LoadsDump)
        {
            yield return new(
                DumpLoad,
                $"the backup is a command's output, so {row.Title()} gets the file {BackupNames.DumpFile}; "
                + "to load it instead, deploy the database first");
            yield break;
        }

        var hasPreset = DumpLoaders.PresetOf(view, row) is not null;
        var getsAccounts = row.GetsDump()
            ? hasPreset
            : row.ClaimsIn(view).Exists(claim => VolumeKinds.HasAccounts(view, claim));
        if (getsAccounts && !KeptAccounts.AppliesTo(view, row) && PasswordChanges.MayHaveHappened(view, row))
        {
            yield return new(
                OtherPasswords,
                $"the database in {row.Title()} gets the users and passwords of its backup; "
                + "set again any password that has changed since, or clients and backups cannot log in");
        }

        if (!hasPreset)
        {
            yield break;
        }

        if (!row.IsCopy())
        {
            yield return new(
                DumpLoad,
                $"the database in {row.Title()} gets the configuration of a new server, and resumes no replication; "
                + "repeat any change that was made in its data directory, or stored there by an SQL statement");
        }

        if (DumpLoaders.LoaderOf(view, row)?.Endpoint?.Ports.Count > 0)
        {
            yield return new(
                DumpLoad,
                $"the database in {row.Title()} has a published port, and its administrators can write during "
                + "the load; stop such clients outside the swarm");
        }
    }

    private static IEnumerable<RestoreWarning> OfPlace(StoreView view, VolumeRestore row)
    {
        var copy = view.LocalVolumes.Copy(row.TargetNodeId, row.Volume);
        if (copy is not null && copy.IsUnmounted() && CopySources.FaultOf(view, copy) is { } fault)
        {
            yield return new(
                OtherCopy, $"{fault.Problem}; if you mount it after the restore, it hides the restored data");
        }

        if (row.Swaps() && RestoreRows.HasProjectDirectory(view, row))
        {
            yield return new(WiderEffect, $"{row.Volume} includes the project's own files, which are replaced too");
        }
    }

    // Names the larger backup that is kept, for each volume that is to get its last, shrunk one.
    private static IEnumerable<RestoreWarning> OfSizeDrops(StoreView view, List<VolumeRestore> rows)
    {
        foreach (var record in view.All<BackupRecord>())
        {
            if (record.LastGood is not { Drop.Before: { } before, Snapshot: { } last })
            {
                continue;
            }

            if (rows.Find(row => row.Snapshot?.Id == last.Id && !row.IsReadOnly()) is { } restored)
            {
                yield return new(
                    UnsoundBackup,
                    $"backup {BackupNames.ShortId(last)} of {restored.Title()} has less than half the size "
                    + $"of an earlier one; to restore that one, choose the backup {BackupNames.ShortId(before)}");
            }
        }
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>Backups, snapshots and restores as text.</summary>
internal static class BackupListing
{
    public const string Off = "Backups are off. Turn them on with \"swarmctl backup enable\".";

    /// <summary>A volume's name, "state" or "images".</summary>
    public static string NameOf(BackupInfo backup) => backup.Volume.Length > 0 ? backup.Volume : backup.Id;

    /// <summary>The name, and the node if it has one.</summary>
    public static string TitleOf(BackupInfo backup)
    {
        var name = backup.Mode == BackupMode.Base ? $"{NameOf(backup)} (continuous)" : NameOf(backup);
        return backup.NodeName.Length > 0 ? $"{name} on {backup.NodeName}" : name;
    }

    public static void Write(TextWriter output, ListBackupsResponse list)
    {
        output.WriteLine(list.Url.Length > 0 ? HeaderOf(list) : Off);
        if (list.IsRehearsal)
        {
            output.WriteLine("This is a rehearsal: nothing is written to the target.");
        }

        if (list.IsRecovering)
        {
            output.WriteLine("Recovery in progress.");
        }

        if (list.Backups.Count > 0)
        {
            output.WriteLine();
            WriteTable(output, list.Backups);
        }

        RecoveryListing.Write(output, list.Backups);
        RestoreReport.WriteSetAside(output, list.SetAside);
        var details = list.Backups.SelectMany(DetailsOf)
            .Concat(list.Restores.Select(restore => $"Restore of {restore.Volume}: {ProgressOf(restore)}"))
            .Concat(list.Notes.Select(note => $"Recovery: {note}"))
            .ToList();
        if (details.Count > 0)
        {
            output.WriteLine();
            details.ForEach(output.WriteLine);
        }
    }

    public static void WriteTable(TextWriter output, IEnumerable<BackupInfo> backups)
    {
        var table = new TextTable(
            "Name", "Node", "Mode", "Last good backup", "Size", "Added", "Duration", "Pause",
            "Last restored", "Status");
        foreach (var backup in backups)
        {
            var good = BackupDoubts.LastGoodOf(backup.Status);
            table.Add(
                NameOf(backup),
                backup.NodeName,
                ModeOf(backup),
                good is null ? "never" : Text.Time(good.Snapshot?.Time),
                good?.Snapshot is null ? "" : ByteSize.Format(good.Snapshot.SizeBytes),
                good is null || DoubtOf(backup) is not null ? "" : ByteSize.Format(good.AddedBytes),
                SpanOf(good?.Duration),
                SpanOf(good?.Pause),
                LastRestoreOf(backup.Status),
                StatusOf(backup));
        }

        table.WriteTo(output);
    }

    public static void WriteSnapshots(TextWriter output, IEnumerable<BackupSnapshot> snapshots)
    {
        var table = new TextTable("ID", "Time", "Owner", "Mode", "Size", "Note");
        foreach (var snapshot in snapshots)
        {
            table.Add(
                BackupNames.ShortId(snapshot),
                Text.Time(snapshot.Time),
                snapshot.Owner,
                BackupNames.WordOf(snapshot.Mode),
                ByteSize.Format(snapshot.SizeBytes),
                NoteOf(snapshot));
        }

        table.WriteTo(output);
    }

    /// <summary>Such as "downloading backup 1a2b3c4d of 2030-01-01T03:00:00Z on m2".</summary>
    public static string ProgressOf(VolumeRestore restore)
    {
        if (restore.Progress is not null)
        {
            return RestoreReport.StateOf(restore);
        }

        var backup = restore.Snapshot is { } snapshot
            ? $"backup {BackupNames.ShortId(snapshot)} of {Text.Time(snapshot.Time)}"
            : "a backup";
        var place = restore.TargetNodeName.Length > 0 ? $" on {restore.TargetNodeName}" : "";
        var stage = restore.Stage switch
        {
            Stage.Waiting => "waiting",
            Stage.Downloading => $"downloading {backup}{place}",
            Stage.Installing => $"installing {backup}{place}",
            Stage.Loading => $"loading {backup}{place}",
            Stage.Done when restore.Error.Length > 0 => "failed",
            Stage.Done when restore.Note.Length > 0 => "done",
            Stage.Done => $"restored {backup}{place}",
            _ => "failed",
        };
        return string.Join(": ", new[] { stage, restore.Error, restore.Note }.Where(part => part.Length > 0));
    }

    /// <summary>Null unless the last backup is doubtful.</summary>
    public static string? DoubtOf(BackupInfo backup) =>
        backup.Status.LastGood?.Snapshot is { Doubt: not BackupDoubt.None } last
            ? $"the backup is doubtful, because {BackupDoubts.Describe(last.Doubt)}; "
                + $"if the content is right, run \"swarmctl backup accept {NameOf(backup)}\""
            : null;

    /// <summary>What the user should know about the last backup.</summary>
    public static IEnumerable<string> WarningsOf(BackupRecord status)
    {
        if (status.Warning.Length > 0)
        {
            yield return status.Warning;
        }

        if (status.LastGood is { Drop: { Before: var before } drop } good)
        {
            yield return $"it has shrunk from {ByteSize.Format(before.SizeBytes)} "
                + $"to {ByteSize.Format(good.Snapshot.SizeBytes)}; "
                + $"backup {BackupNames.ShortId(before)} of {Text.Time(before.Time)} "
                + $"is kept until {Text.Time(drop.KeptUntil)}";
        }

        if (status.LastGood?.Snapshot?.Contents is { Omitted.Count: > 0 } contents)
        {
            yield return $"the dump lacks {string.Join(", ", contents.Omitted)} in the server's data directory";
        }

        if (status.LastGood?.Snapshot?.Contents is { Rounded: { Count: > 0 } tables })
        {
            yield return $"the dump has only six digits of the FLOAT values in {string.Join(", ", tables)}";
        }

        if (status is { LoadError.Length: > 0, Fallback: { } fallback })
        {
            yield return fallback is { Error: "", LastGood: { } files }
                ? $"until a dump loads, it also gets file backups; the last is {BackupNames.ShortId(files)} "
                    + $"of {Text.Time(files.Time)}"
                : $"its dumps do not load, and its file backup has failed: {fallback.Error}";
        }

        if (status.LastGood?.Dump is { PipelineWarning.Length: > 0 } dump)
        {
            yield return dump.PipelineWarning;
        }
    }

    private static string HeaderOf(ListBackupsResponse list)
    {
        var zone = list.Settings?.TimeZone is { Length: > 0 } named ? named : "UTC";
        return $"Backups go to {list.Url} on the schedule \"{list.Settings?.Schedule}\" ({zone}).";
    }

    private static string NoteOf(BackupSnapshot snapshot) => snapshot switch
    {
        { IsDamaged: true } => "damaged",
        { IsForeign: true } => "by another swarm",
        { IsReplaced: true } => "replaced by a restore",
        { Doubt: not BackupDoubt.None } => "doubtful",
        { NestedVolumes.Count: > 0, KeptUntil: { } until } => $"incomplete, kept until {Text.Time(until)}",
        { NestedVolumes.Count: > 0 } => "incomplete",
        { HasShrunk: true, KeptUntil: { } until } => $"shrunk, kept until {Text.Time(until)}",
        { HasShrunk: true } => "shrunk",
        { KeptUntil: { } until } => $"kept until {Text.Time(until)}",
        { IsFallback: true } => "fallback",
        { Contents: { Omitted.Count: > 0 } or { Rounded.Count: > 0 } } => "incomplete",
        { Contents: { ServerVersion.Length: > 0 } dump } => $"{dump.Preset} {dump.ServerVersion}",
        _ => "",
    };

    private static string LastRestoreOf(BackupRecord status) => status switch
    {
        { RestoredAt: { } time } => Text.Time(time),
        { Trial.SkipReason.Length: > 0 } => "skipped",
        _ => "never",
    };

    private static string ModeOf(BackupInfo backup) => backup switch
    {
        { Mode: BackupMode.Base } => "continuous",
        { Preset.Length: > 0 } => backup.Preset,
        _ => BackupNames.WordOf(backup.Mode),
    };

    private static string SpanOf(Duration? span) => span is null ? "" : Text.Span(span);

    private static string StatusOf(BackupInfo backup) => backup switch
    {
        { Exclusion.Length: > 0 } => "excluded",
        { Status: { LoadError.Length: > 0, Error: "" } } => "verification failed",
        { Status.IsRunning: true } => "running",
        { Status.IsRequested: true } => "requested",
        { Status.Error.Length: > 0 } => "failed",
        { Status.VerifyError.Length: > 0 } => "verification failed",
        { StreamState: not ("" or "streaming") } => backup.StreamState,
        { Status.LastGood: null } => "no backup",
        { Status.Health.IsSuspect: true } => "needs a check",
        { Status: { Health: { } health, LastGood.Snapshot.Id: var id } }
            when health.DamagedIds.Contains(id) || health.UnreadableIds.Contains(id) => "damaged",
        { Status.LastGood.Snapshot.Doubt: not BackupDoubt.None } => "doubtful",
        { Status.LastGood.Drop: not null } => "shrunk",
        { Status.LastGood.Dump.PipelineWarning.Length: > 0 } => "unchecked pipeline",
        { Status.LastGood.Snapshot.NestedVolumes.Count: > 0 } => "incomplete",
        { Status.LastGood.Snapshot.Contents: { Omitted.Count: > 0 } or { Rounded.Count: > 0 } } => "incomplete",
        { StreamState.Length: > 0 } => backup.StreamState,
        _ => "ok",
    };

    private static IEnumerable<string> DetailsOf(BackupInfo backup)
    {
        var title = TitleOf(backup);
        var status = backup.Status;
        foreach (var note in backup.RecoveryPoint?.Notes ?? [])
        {
            yield return $"{title}: {note}";
        }

        if (backup.Exclusion.Length > 0)
        {
            yield return $"{title}: {(backup.Mode == BackupMode.Base ? "" : "not backed up: ")}{backup.Exclusion}";
            yield break;
        }

        if (backup.NestedPaths.Count > 0)
        {
            yield return $"{title}: includes, in its own mode: {string.Join(", ", backup.NestedPaths)}";
        }

        foreach (var path in status.LastGood?.Snapshot?.NestedVolumes.Keys ?? [])
        {
            yield return $"{title}: lacks {path}, which the image declares as a volume of its own";
        }

        var skipped = status.LastGood?.SkippedMounts.ToList() ?? [];
        if (skipped.Remove(backup.Volume))
        {
            yield return $"{title}: it is a mount point, so it cannot be restored in place";
        }

        if (skipped.Count > 0)
        {
            yield return $"{title}: mount points below it are not backed up: {string.Join(", ", skipped)}";
        }

        if (status.Error.Length > 0)
        {
            var retry = status.RetryAt is null ? "" : $" (next attempt at {Text.Time(status.RetryAt)})";
            yield return $"{title}: failed: {status.Error}{retry}";
        }

        if (DoubtOf(backup) is { } doubt)
        {
            yield return $"{title}: {doubt}";
        }

        if (status.VerifyError.Length > 0)
        {
            yield return $"{title}: verification failed: {status.VerifyError}";
        }

        if (status.LoadError.Length > 0)
        {
            yield return $"{title}: the dump does not load: {status.LoadError}";
        }

        foreach (var fault in CheckCommand.FaultsOf(status.Health))
        {
            yield return $"{title}: {fault}";
        }

        if (status.Trial is { SkipReason.Length: > 0 } trial)
        {
            yield return $"{title}: trial restore skipped at {Text.Time(trial.EndedAt)}: {trial.SkipReason}";
        }

        if (status.Trial is { Unproven.Count: > 0 } passed)
        {
            yield return $"{title}: its trial restore has not tested {string.Join("; ", passed.Unproven)}";
        }

        foreach (var warning in WarningsOf(status))
        {
            yield return $"{title}: warning: {warning}";
        }
    }
}

using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>Plans, steps and results of restores as text.</summary>
internal static class RestoreReport
{
    private const int ShortIdLength = 8;

    public static void WritePlan(TextWriter output, IReadOnlyList<VolumeRestore> rows, DateTimeOffset now)
    {
        var table = new TextTable("Name", "Node", "Backup", "Time", "Age", "Size", "Present data");
        foreach (var row in rows.Where(row => row.Snapshot is not null))
        {
            table.Add(
                row.Volume,
                row.TargetNodeName,
                BackupNames.ShortId(row.Snapshot),
                Text.Time(row.Snapshot.Time),
                Text.Age(now - row.Snapshot.Time.ToDateTimeOffset()),
                ByteSize.Format(row.Snapshot.SizeBytes),
                FateOf(row));
        }

        table.WriteTo(output);
        foreach (var row in rows.Where(row => row.Snapshot is not null))
        {
            if (RemarkOn(row) is { } remark)
            {
                output.WriteLine($"{row.Volume}: {remark}.");
            }
        }

        WriteLosses(output, rows);
    }

    public static void WriteLosses(TextWriter output, IEnumerable<VolumeRestore> rows)
    {
        foreach (var row in rows.Where(row => row.Progress?.CopyOf.Length > 0))
        {
            output.WriteLine($"{row.Volume} gets the data of {row.Progress.BackupOf}.");
        }

        foreach (var row in rows.Where(row => row.Progress?.Loss.Length > 0))
        {
            output.WriteLine($"{row.Volume} {row.Progress.Loss}.");
        }
    }

    public static void WriteWarnings(TextWriter error, VolumeRestore first)
    {
        foreach (var warning in first.Plan?.Warnings ?? [])
        {
            error.WriteLine($"Warning: {warning}");
        }
    }

    public static void WriteResult(TextWriter output, List<VolumeRestore> rows, bool removesSource = false)
    {
        foreach (var row in rows)
        {
            var state = row.Progress is null ? BackupListing.ProgressOf(row) : ContentOf(row);
            output.WriteLine($"{(LocalMounts.IsBind(row.Volume) ? "Bind mount" : "Volume")} {row.Volume}: {state}.");
            if (row.Progress is { Content: RestoreContent.Restored, Warning: { Length: > 0 } warning })
            {
                output.WriteLine($"Warning: {row.Volume}: {warning}.");
            }
        }

        if (rows[0] is not { Progress.Outcome: Outcome.Succeeded, Plan: { } plan })
        {
            return;
        }

        if (plan.Upgrade is { } upgrade)
        {
            output.WriteLine($"Service {upgrade.ServiceName}: PostgreSQL {upgrade.Next.Major}, {ImageOf(upgrade)}.");
        }

        var id = IdOf(rows[0]);
        if (rows.Exists(row => row.Progress.AsidePath.Length > 0))
        {
            output.WriteLine(
                $"The former content is set aside. Swap it back with \"swarmctl backup undo {id}\", "
                + $"or delete it with \"swarmctl backup discard {id}\".");
        }

        var sources = removesSource ? [] : rows.Select(row => row.Progress.SourceNodeName);
        foreach (var node in sources.Where(name => name.Length > 0).Distinct())
        {
            output.WriteLine(
                $"The old data stays on {node}. If that is READY, \"swarmctl backup undo {id}\" returns to it.");
        }

        var stopped = plan.Services.Where(entry => entry is { StaysStopped: true, WasRunning: true }).ToList();
        if (stopped.Count > 0)
        {
            output.WriteLine($"Left stopped: {string.Join(", ", stopped.Select(entry => entry.Name))}.");
        }

        foreach (var step in plan.NextSteps)
        {
            output.WriteLine(step);
        }
    }

    public static void WriteSetAside(TextWriter output, IReadOnlyCollection<VolumeRestore> rows)
    {
        if (rows.Count == 0)
        {
            return;
        }

        var table = new TextTable("Restore", "Name", "Node", "Set aside", "Content", "Location");
        foreach (var row in rows)
        {
            var content = row.Progress switch
            {
                { Content: RestoreContent.Restored, Source: Source.SetAside } => "from before the undo",
                { Content: RestoreContent.Restored, Source: Source.Upgrade } => "from before the upgrade",
                { Content: RestoreContent.Restored } => "from before the restore",
                _ => "of an unfinished restore",
            };
            table.Add(
                IdOf(row), row.Volume, row.TargetNodeName, Text.Time(row.Progress.EndedAt), content, PlaceOf(row));
        }

        output.WriteLine();
        table.WriteTo(output);
    }

    public static string PlaceOf(VolumeRestore row) =>
        row.Bind is null ? $"volume {row.Progress.AsideName}" : row.Progress.AsidePath;

    /// <summary>What a group is doing; empty if that is too brief to show.</summary>
    public static string StepOf(List<VolumeRestore> rows)
    {
        var first = rows[0];
        var open = string.Join(", ", rows.Where(row => !row.Progress.IsStepDone).Select(row => row.Volume));
        return first.Progress.Step switch
        {
            _ when first.Note.Length > 0 || open.Length == 0 => first.Note,
            Step.Downloading when first.Progress.Source == Source.Upgrade =>
                $"trying {ImageOf(first.Plan.Upgrade)} with the server's settings",
            Step.Installing when first.Progress.Source == Source.Upgrade =>
                $"dumping with version {first.Plan.Upgrade.Former.Major}, loading with {first.Plan.Upgrade.Next.Major}",
            Step.Downloading when rows.Exists(row => row is { Snapshot.Replay: not null, Progress.IsStepDone: false })
                => $"downloading {open}, and replaying WAL",
            Step.Downloading when rows.Exists(row => row.Snapshot is not null) => $"downloading {open}",
            Step.Installing => $"installing {open}",
            Step.Loading when rows.Exists(row => row.IsLoadStarted) => $"loading the dump of {open}",
            Step.Reverting => $"putting back {open}",
            _ => "",
        };
    }

    /// <summary>One row at any step.</summary>
    public static string StateOf(VolumeRestore row)
    {
        var step = row.Progress.Step switch
        {
            Step.Downloading when row.Progress.Source == Source.Upgrade => "trying the new version",
            Step.Installing when row.Progress.Source == Source.Upgrade => "upgrading",
            Step.Downloading => "downloading",
            Step.StoppingDependants or Step.StoppingUsers => "stopping its services",
            Step.Installing => "installing",
            Step.Loading => "loading",
            Step.Reverting => "reverting",
            Step.Starting or Step.Finishing => "starting its services",
            _ => "",
        };
        string[] parts = [step, row.Error.Length > 0 ? $"failed: {row.Error}" : "", row.Note, ContentOf(row)];
        return string.Join("; ", parts.Where(part => part.Length > 0));
    }

    private static string? RemarkOn(VolumeRestore row) => row.Snapshot switch
    {
        { Replay.Before: { } before } => $"exactly the commits before {ExactTime(before)}",
        { Replay.End: > 0, Wal.LastCommit: { } last } => $"the last commit that has arrived is of {ExactTime(last)}",
        { Replay.End: > 0 } => "no commit has arrived since its base backup",
        _ when row.Progress?.NewestTime is { } newest => $"--newest takes its data of {Text.Time(newest)}",
        _ => null,
    };

    private static string ExactTime(Timestamp time) =>
        time.ToDateTimeOffset().ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFF'Z'", CultureInfo.InvariantCulture);

    // Which content is in place.
    private static string ContentOf(VolumeRestore row)
    {
        var progress = row.Progress;
        var place = $"on {row.TargetNodeName}";
        var origin = progress.BackupOf == row.Volume ? "" : $" from {progress.BackupOf}";
        var restored = row.Snapshot is { } snapshot
            ? $"backup {BackupNames.ShortId(snapshot)} of {Text.Time(snapshot.Time)}{origin}"
            : "the archive";
        return progress switch
        {
            { Step: Step.Reverting, RevertError.Length: > 0 } =>
                $"its former content is kept, but cannot be put back yet ({progress.RevertError}); it is retried",
            { Content: RestoreContent.Unknown } =>
                $"{row.TargetNodeName} has not said which content is in place; the other is in {PlaceOf(row)}",
            { Content: RestoreContent.Former, Outcome: Outcome.Succeeded } =>
                $"read-only and present {place}, so it is kept",
            { Content: RestoreContent.Former, SourceNodeName.Length: > 0 } => $"unchanged on {progress.SourceNodeName}",
            { Content: RestoreContent.Former, ReplacesData: false } => $"unchanged {place}",
            { Content: RestoreContent.Former } => $"its former content is in place {place}",
            { UndoesId.Length: > 0 } => $"swapped back {place}",
            { Source: Source.Upgrade } => $"upgraded {place}",
            { Source: Source.None } => $"starts without its data {place}",
            { Source: Source.Remainder } => $"the database's directories are replaced {place}, and other files kept",
            { LoadsDump: true, Outcome: not Outcome.Succeeded } => $"may have only a part of {restored} {place}",
            _ => $"restored {restored} {place}",
        };
    }

    private static string ImageOf(DatabaseUpgrade upgrade) => $"image {upgrade.Next.Image.Split('@')[0]}";

    private static string IdOf(VolumeRestore row) =>
        row.Progress.GroupId[..Math.Min(ShortIdLength, row.Progress.GroupId.Length)];

    private static string FateOf(VolumeRestore row) => row switch
    {
        { Bind.IsReadOnly: true } => "kept, if any",
        { Progress.ReplacesData: true } => "replaced",
        { Progress.SourceNodeName: { Length: > 0 } source } => $"stays on {source}",
        _ => "none",
    };
}

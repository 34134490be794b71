using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems of data that enabled backups leave out (BAK-32). Pure.</summary>
internal static class CoverageProblems
{
    private const string Label = BackupNames.ModeLabel;

    /// <summary>Null if the gap is intended.</summary>
    public static Symptom? Of(BackupUnit unit, bool areBackupsOn)
    {
        if (unit.Gap is BackupGap.None or BackupGap.OptedOut or BackupGap.NoData || unit.Services.Count == 0)
        {
            return null;
        }

        var service = unit.Service ?? unit.Services[0];
        var name = service.Spec.Annotations.Name;
        var cover = CoverOf(unit);
        Remedy[] remedies =
        [
            Remedy.Manual("run \"swarmctl backup enable\" again with --bind-mounts")
                .If(unit.Gap == BackupGap.BindMountsOff),
            Remedy.Manual(cover).If(cover.Length > 0),
            Remedy.Manual($"back it up yourself, and add \"{unit.Volume}=off\" to the label {Label} of service {name}"),
        ];
        var severity = areBackupsOn && unit.FailsRuns ? Severity.Warning : Severity.Advice;
        var cause = $"it is not backed up: {unit.Exclusion}";
        return new Symptom(ProblemKinds.NoBackup, severity, SubjectOf(unit), cause, remedies)
        {
            Id = $"{ProblemKinds.NoBackup}/{unit.Id}",
        };
    }

    /// <summary>The change of a service that closes the gap; empty if there is none.</summary>
    public static string CoverOf(BackupUnit unit)
    {
        var name = (unit.Service ?? unit.Services.ElementAtOrDefault(0))?.Spec.Annotations.Name;
        return unit.Gap switch
        {
            BackupGap.SharedFileSystem or BackupGap.Enclosing =>
                $"add \"{unit.Volume}=live\" to the label {Label} of service {name}",
            BackupGap.NoAffinity => $"give service {name} the volume affinity require or prefer",
            BackupGap.DriverOptions => "mount its disk on the node, and bind a directory of that disk",
            BackupGap.UnstableName => "name it by {{.Task.Slot}}, or without a template",
            _ => "",
        };
    }

    /// <summary>Null unless the last backup of a writable source has found mount points at it or below it.</summary>
    public static Symptom? OfMountPoints(StoreView view, BackupUnit unit)
    {
        var mounts = view.Find<BackupRecord>(unit.Id)?.LastGood?.SkippedMounts;
        if (unit.Bind is not { IsReadOnly: false } || mounts is not { Count: > 0 })
        {
            return null;
        }

        var below = string.Join(", ", mounts.Where(point => point != unit.Volume));
        var cause = below.Length == 0
            ? "it is a mount point, so its backup cannot be restored in place"
            : $"its backup leaves out the mount points {below}, and cannot be restored in place";
        var remedy = Remedy.Manual("bind directories that neither are nor contain a mount point");
        return new Symptom(ProblemKinds.NoBackup, Severity.Warning, SubjectOf(unit), cause, remedy)
        {
            Id = $"{ProblemKinds.NoBackup}/{unit.Id}/mounts",
        };
    }

    private static ProblemObject SubjectOf(BackupUnit unit) => new()
    {
        Type = ProblemObject.Types.Type.Volume,
        Id = unit.Volume,
        Name = unit.Volume,
        Stack = ProblemObjects.StackOf(unit.Service ?? unit.Services[0]),
    };
}

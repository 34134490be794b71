using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems of backups that may not bring the data back, and the restores that mend them. Pure.</summary>
internal static class DoubtProblems
{
    /// <summary>Null unless the unit's last backup is doubtful (BAK-130).</summary>
    public static Symptom? Of(StoreView view, BackupUnit unit)
    {
        var record = view.Find<BackupRecord>(unit.Id);
        if (record?.LastGood?.Snapshot is not { Doubt: not BackupDoubt.None } last)
        {
            return null;
        }

        var detail = last.Doubt == BackupDoubt.Unsaved && record.Warning.Length > 0 ? $": {record.Warning}" : "";
        var cause = $"the backup of {unit.Title} is doubtful, because {BackupDoubts.Describe(last.Doubt)}{detail}";
        var name = CommandWords.Quote(unit.Name);
        var wasRestored = view.All<VolumeRestore>().Any(row => row.Volume == unit.Volume
            && row.TargetNodeId == unit.NodeId
            && row.Progress is { Outcome: RestoreProgress.Types.Outcome.Succeeded, EndedAt: { } end }
            && end > last.Time);
        Remedy[] remedies =
        [
            Remedy.Run("back up the restored data", $"backup run {name}").If(wasRestored),
            RestoreOf(view, unit, "if the data is damaged or was deleted by mistake")
                .If(detail.Length == 0 && !wasRestored),
            Remedy.Run("remove the cause, and take another", $"backup run {name}")
                .If(last.Doubt != BackupDoubt.Emptied && !wasRestored),
            Remedy.Run("if the content is right, accept it", $"backup accept {name}")
                .Losing("the last good backup, once it expires"),
        ];
        return BackupProblems.SymptomOf(unit, ProblemKinds.BackupDoubtful, Severity.Warning, cause, remedies);
    }

    /// <summary>Null unless a node would take the only backups of its data with it (BAK-132).</summary>
    public static Symptom? OfOwnDisk(StoreView view, BackupTarget target, IEnumerable<BackupUnit> units)
    {
        var nodes = units.Where(unit => view.Find<BackupRecord>(unit.Id) is { LastGood.IsOnOwnDisk: true })
            .Select(unit => view.NodeName(unit.NodeId))
            .Distinct()
            .ToList();
        if (nodes.Count == 0)
        {
            return null;
        }

        var cause = $"the backups in {target.Access.Url} are on a disk of {string.Join(", ", nodes)}, "
            + "and would be lost with that machine";
        return new Symptom(ProblemKinds.NoBackup, Severity.Advice, ProblemObjects.Cluster, cause, BackupProblems.Enable)
        {
            Id = $"{ProblemKinds.NoBackup}/own-disk",
        };
    }

    /// <summary>The restores of the last good backups of a database server that keeps failing.</summary>
    public static IEnumerable<Remedy> RestoresFor(StoreView view, Service server)
    {
        var container = server.ActiveSpec().Task.Container;
        if (container is null || DatabaseSpecs.KindOf(container) is not { } kind)
        {
            return [];
        }

        var data = DatabaseSpecs.DataMountOf(container, kind, container.Mounts);
        var units = view.LocalVolumes.ClaimsBy(server.Spec.Annotations.Name)
            .Select(claim => MountUser.Of(view, claim))
            .Where(user => user.Mount is { Readonly: false } && (data is null || user.Mount.Source == data.Source))
            .Select(user => BackupUnits.Create(user.Source, [user], user));
        return [.. units.Take(1).Select(unit => RestoreOf(view, unit, "if its log shows that its data is damaged"))];
    }

    private static Remedy RestoreOf(StoreView view, BackupUnit unit, string condition)
    {
        var known = BackupExpectations.KnownOf(view.Find<BackupRecord>(unit.Id));
        if (known.FindLast(snapshot => snapshot.Doubt == BackupDoubt.None) is not { } good)
        {
            return Remedy.Manual("").If(false);
        }

        var volume = CommandWords.Quote(unit.Volume);
        var node = CommandWords.OfNode(view, unit.NodeId);
        var command = $"volume restore {volume} --from-backup {BackupNames.ShortId(good)} --node {node} --force";
        var remedy = Remedy.Run($"{condition}, restore the last good backup", command)
            .Losing(VolumeSource.WrittenSince(good))
            .Noting("the present data is set aside");
        return view.Find<WalStream>(unit.Id) is null
            ? remedy
            : remedy.Noting("--before TIME in place of --from-backup also brings back the later commits");
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Plans what a dump, or its fallback, replaces in each volume of its server (BAK-45). Refusals are
/// <see cref="UseCaseException"/>s. Pure.
/// </summary>
/// <param name="view">The cluster state.</param>
/// <param name="rows">The prepared rows of a restore, which get those of the server's other volumes.</param>
/// <param name="ids">For new rows.</param>
public sealed class DumpRestores(StoreView view, List<VolumeRestore> rows, IIdSource ids)
{
    private readonly List<RestoreWarning> _warnings = [];

    /// <summary>Those of the layouts and companions so far.</summary>
    public IReadOnlyList<RestoreWarning> Warnings => _warnings;

    /// <summary>The refusal of a dump that its image cannot load.</summary>
    public static UseCaseException Refusal(VolumeRestore row, string cause) => UseCaseException.Precondition(
        $"backup {BackupNames.ShortId(row.Snapshot)} of {row.Title()} cannot be loaded: {cause}; nothing has been "
        + "stopped. Deploy an image that fits the dump, and restore again");

    /// <summary>A CHECK of the image that is to load the row's dump, and its node; null if no node can tell.</summary>
    public (string NodeId, BackupCommand Command)? CheckOf(VolumeRestore row)
    {
        var recorded = row.Snapshot.Contents?.Preset ?? "";
        if (DumpLoaders.PresetOf(view, row) is { } preset && recorded.Length > 0 && recorded != preset.Name)
        {
            throw Refusal(row, $"it is of the preset {recorded}, and the service has {preset.Name}");
        }

        if (DumpLoaders.LoaderOf(view, row) is not { } loader)
        {
            return null;
        }

        var task = view.Tasks.OfService(loader.Id)
            .Where(task => task.Spec.Container?.Image == loader.ActiveSpec().Task.Container?.Image)
            .Where(task => task.Status?.Container?.ContainerId.Length > 0)
            .Where(task => view.IsConnected(task.NodeId) && view.Find<Node>(task.NodeId).RunsSwarmd())
            .MaxBy(task => (task.NodeId == row.TargetNodeId, task.Meta.CreatedAt?.Seconds));
        var command = task is null ? null : DumpCommands.CheckOf(view, task, row.Snapshot.Contents);
        return command is null ? null : (task!.NodeId, command);
    }

    /// <summary>Gives a dump's row its layout, and so those of the server's other volumes.</summary>
    /// <param name="row">It loads a dump.</param>
    /// <param name="expected">Where the image's server has its data, if it tells.</param>
    public void AddLayouts(VolumeRestore row, IEnumerable<DataDirectory> expected)
    {
        var server = VolumeRestores.LoaderOf(view, row)!;
        var record = RecordOf(row);
        var own = row.Snapshot.Contents ?? new DumpContents();
        var all = new DumpContents(own) { Directories = { record?.LastGood?.Snapshot.Contents?.Directories ?? [] } };
        var others = SecondVolume.AllOf(view, server, all);
        WarnOfGaps(row, record);

        // With its own files, the present content has no part in the restored one.
        var directories = own.FilesId.Length > 0 ? own.Directories : all.Directories.Concat(expected);
        var mounts = row.ClaimIds.Select(view.Find<VolumeClaim>).OfType<VolumeClaim>().SelectMany(MountsOf);
        row.Progress.Layout = new DumpLayout
        {
            Directories = { directories.Where(entry => entry.Mount == "").Select(entry => entry.Path).Distinct() },
            MountedPaths = { mounts.Select(DumpCommands.SubpathOf).Distinct() },
        };
        foreach (var other in others.DistinctBy(other => other.Directory))
        {
            if (RowOf(row, other) is { } second)
            {
                second.Progress.Layout ??= new DumpLayout();
                second.Progress.Layout.Directories.Add(other.Path);
                second.Progress.Layout.MountedPaths.Add(other.MountedPath);
            }
        }
    }

    /// <summary>The rows that must get the file backups of the same instant as this fallback.</summary>
    public List<VolumeRestore> CompanionsOf(VolumeRestore row)
    {
        var contents = row.Snapshot.Contents;
        var version = contents.ServerVersion.Length > 0 ? $" of version {contents.ServerVersion}" : "";
        _warnings.Add(new(
            OtherVersion,
            $"backup {BackupNames.ShortId(row.Snapshot)} of {row.Title()} has the files of the server{version}, "
            + "because the dumps of that time did not load"));
        var server = VolumeRestores.LoaderOf(view, row) ?? row.ClaimsIn(view).FirstOrDefault();
        var others = server is null ? [] : SecondVolume.AllOf(view, server, contents);
        return [.. others.Select(other => RowOf(row, other)).OfType<VolumeRestore>().Distinct()];
    }

    /// <summary>Gives such a row its snapshot.</summary>
    public void SetCompanion(VolumeRestore row, VolumeRestore companion, IEnumerable<BackupSnapshot> snapshots)
    {
        var owners = BindUnits.OwnersOf(companion);
        var snapshot = snapshots.LastOrDefault(
            other => other.IsFallback && other.Time.Equals(row.Snapshot.Time) && owners.Contains(other.Owner));
        if (snapshot is null)
        {
            throw UseCaseException.Precondition(
                $"backup {BackupNames.ShortId(row.Snapshot)} of {row.Title()} needs {companion.Title()} of the same "
                + $"instant, which has no such backup; choose another in \"swarmctl backup ls {row.Volume}\"");
        }

        companion.Progress.Source = Source.Snapshot;
        _warnings.AddRange(RestoreRows.SetSnapshot(view, companion, snapshot));
    }

    private BackupRecord? RecordOf(VolumeRestore row) => BindUnits.OwnersOf(row)
        .Select(owner => view.Find<BackupRecord>($"{BackupNames.RepositoryOf(row.Volume)}/{owner}"))
        .FirstOrDefault(record => record is not null);

    private IEnumerable<Mount> MountsOf(VolumeClaim claim)
    {
        var user = MountUser.Of(view, claim);
        var mounts = user.Service?.ActiveSpec().Task.Container?.Mounts ?? [];
        return mounts.Where(mount => mount.Source == user.Mount?.Source);
    }

    private void WarnOfGaps(VolumeRestore row, BackupRecord? record)
    {
        var backup = $"backup {BackupNames.ShortId(row.Snapshot)} of {row.Title()}";
        var omitted = (row.Snapshot.Contents?.Omitted ?? []).Union(record?.LastGood?.Snapshot.Contents?.Omitted ?? []);
        if (omitted.Any())
        {
            _warnings.Add(new(
                IncompleteBackup,
                $"{backup} lacks {string.Join(", ", omitted)} in the data directory, which is set aside as a whole"));
        }

        if (row.Snapshot.Contents is { Rounded: { Count: > 0 } tables })
        {
            _warnings.Add(new(
                IncompleteBackup,
                $"{backup} has only six digits of the FLOAT values in {string.Join(", ", tables)}"));
        }

        if (row.Snapshot.Contents is null || row.Snapshot is { IsDamaged: true, Contents.FilesBytes: > 0 })
        {
            var fate = row.ChangesNode()
                ? $"any other files stay on {row.Progress.SourceNodeName}"
                : "other files stay in place only beside a data directory of PostgreSQL, MySQL, MariaDB or MongoDB";
            _warnings.Add(new(IncompleteBackup, $"{backup} has only a dump; {fate}"));
        }

        if (record is { LoadError.Length: > 0 })
        {
            _warnings.Add(new(
                UnsoundBackup,
                $"the last trial of a dump of {row.Title()} has failed: {record.LoadError}"));
        }
    }

    // Null if the volume starts empty, or stays as it is.
    private VolumeRestore? RowOf(VolumeRestore first, SecondVolume other)
    {
        var planned = rows.Find(row => row.Volume == other.Unit?.Volume && row.TargetNodeId == first.TargetNodeId);
        if (planned is not null)
        {
            return planned.Swaps() ? planned : null;
        }

        if (other is not { CanSwap: true, Unit: { } unit })
        {
            _warnings.Add(new(
                DumpLoad,
                $"the server of {first.Title()} also has data in {other.Directory.Mount}, which cannot be set aside; "
                + "the restore fails if its old files are still there"));
            return null;
        }

        if (first.IsRecovery && RestoreFacts.Unfinished(view, unit.Claims) is not null)
        {
            throw UseCaseException.Precondition($"it waits for the restore of {unit.Title}");
        }

        if (unit.NodeId != first.TargetNodeId)
        {
            return null;
        }

        var bind = LocalMounts.IsBind(unit.Volume) ? new BindSource() : null;
        var added = RestoreRows.Of(view, unit with { Bind = bind }, unit.NodeId, ids);
        added.Force = true;
        added.Progress.Source = Source.Remainder;
        added.Progress.RestoredTime = first.Snapshot.Time;
        rows.Add(added);
        _warnings.Add(new(
            WiderEffect,
            $"the server of {first.Title()} also has data in {unit.Title}, which is replaced too"));
        return added;
    }
}

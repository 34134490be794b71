using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Remedies that name an undo or the restore of a volume, from its plan. Pure.</summary>
internal static class RestoreRemedies
{
    /// <summary>For plans that are never stored.</summary>
    public static RandomIdSource NewIds() => new(new Random(0));

    /// <summary>Not possible if the command would be refused.</summary>
    public static Remedy Undo(StoreView view, string purpose, string name, string? only = null)
    {
        var request = new NamedRestoreRequest { Name = name };
        var command = $"backup undo {CommandWords.Quote(name)}";
        if (only is not null)
        {
            request.Only.Add(only);
            command += $" {RestoreWish.Flags("--only", request.Only)}";
        }

        var remedy = Remedy.Run(purpose, command);
        try
        {
            var undo = RestoreGroups.Of(view, RestoreUndos.Of(view, request, NewIds()), DateTimeOffset.UnixEpoch);
            return remedy.Noting($"it swaps back {PlacesOf(undo.Rows)}").Noting(undo.Rows[0].Plan.Warnings);
        }
        catch (UseCaseException)
        {
            return remedy.If(false);
        }
    }

    /// <summary>Completes a remedy whose command repeats a restore that has failed.</summary>
    public static Remedy Repeating(this Remedy remedy, StoreView view, VolumeRestore row)
    {
        if (!remedy.IsPossible || row.Snapshot?.Time is not { } time)
        {
            return remedy;
        }

        var users = row.Progress?.UserIds ?? [];
        var again = RestoreRows.Prepare(view, new VolumeRestore(row) { IsRecovery = false }, row.Id, users);
        return remedy.Noting($"{row.Volume} goes back to {time.ToDateTimeOffset():u}").Noting(EffectsOf(view, [again]));
    }

    /// <summary>The further effects of restoring claimed copies from snapshots.</summary>
    public static List<string> EffectsOf(
        StoreView view, IEnumerable<(BackupUnit Unit, BackupSnapshot Snapshot)> volumes, string targetId)
    {
        var ids = NewIds();
        var rows =
            from volume in volumes
            select new VolumeRestore(RestoreRows.Of(view, volume.Unit, targetId, ids)) { Snapshot = volume.Snapshot };
        return EffectsOf(view, rows);
    }

    /// <summary>The rest of the plan for rows that have their snapshots, as far as it needs no node.</summary>
    /// <exception cref="UseCaseException">The restore would be refused.</exception>
    public static PlannedRestore Complete(StoreView view, PreparedRestore restore)
    {
        var rows = restore.Rows;
        var dumps = new DumpRestores(view, rows, new RandomIdSource(new Random(1)));
        foreach (var row in rows.FindAll(row => row.Progress.LoadsDump))
        {
            dumps.AddLayouts(row, []);
        }

        foreach (var row in rows.FindAll(row => row.Snapshot is { IsFallback: true, Contents: not null }))
        {
            dumps.CompanionsOf(row);
        }

        return RestoreGroups.Of(view, restore.With(dumps.Warnings), DateTimeOffset.UnixEpoch);
    }

    public static string PlacesOf(IEnumerable<VolumeRestore> rows) =>
        string.Join(", ", rows.Select(row => $"{row.Volume} on {row.TargetNodeName}").Order(StringComparer.Ordinal));

    private static List<string> EffectsOf(StoreView view, IEnumerable<VolumeRestore> planned)
    {
        try
        {
            var rows = planned.ToList();
            var warnings = rows.SelectMany(row => RestoreRows.SetSnapshot(view, row, row.Snapshot)).ToList();
            var restore = Complete(view, new PreparedRestore(rows, new RestorePlan(), warnings));
            return [.. restore.Warnings.Select(warning => warning.Text)];
        }
        catch (UseCaseException e)
        {
            return [$"for now, {e.Message}"];
        }
    }
}

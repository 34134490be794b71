using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// The one way from the backups that exist to the sources of a restore (BAK-5, BAK-121). Restores, recoveries,
/// listings and remedies differ only in their catalogs and their wish. Pure.
/// </summary>
public static class SourcePlans
{
    /// <summary>It changes no row, and returns refusals instead of throwing them.</summary>
    public static SourcePlan Of(StoreView view, IReadOnlyList<VolumeCatalog> volumes, RestoreWish wish)
    {
        List<RestoreWarning> warnings = wish.Warning is null ? [] : [wish.Warning];
        var candidates = volumes.Select(volume => RestoreCandidates.AllOf(view, volume, wish)).ToList();
        var neighbours = candidates.ConvertAll(names => names[0]);
        var options = new List<SourceOptions>();
        foreach (var (volume, names) in volumes.Zip(candidates))
        {
            warnings.AddRange(volume.Warnings);
            options.Add(SourceOptions.Of(view, names, neighbours, wish, volume.Own.IsFromStore, warnings));
        }

        var runs = options.GroupBy(ProjectOf).ToDictionary(
            project => project.Key, project => CommonRuns.Of(view, project.Key, [.. project], warnings));
        var sources = options.ConvertAll(each => SourceOf(view, each, runs[ProjectOf(each)], wish, warnings));
        warnings.AddRange(IntactVolumes.WarningsOf(view, sources, wish));
        var chosen = options.ConvertAll(each => each.Candidates);
        var unknown = wish.Request.Snapshots.Where(id => chosen.TrueForAll(each => each.Named(id, chosen) is null));
        return new SourcePlan(sources, warnings, [.. unknown]);
    }

    private static string ProjectOf(SourceOptions options) =>
        options.Candidates.Row.Progress?.Projects.FirstOrDefault() ?? "";

    private static VolumeSource SourceOf(
        StoreView view, SourceOptions options, BackupSnapshot? run, RestoreWish wish, List<RestoreWarning> warnings)
    {
        var candidates = options.Candidates;
        var row = candidates.Row;
        var source = new VolumeSource(row, candidates.Choice.Volume) { Refusal = options.Refusal };
        if (options.Snapshots is not [.., var newest])
        {
            return source;
        }

        var chosen = (run is null ? null : CommonRuns.SnapshotOf(options.Snapshots, run)) ?? newest;
        if (chosen.Replay is { Obstacle.Length: > 0 })
        {
            return source with { Refusal = source.Refusal ?? Unreachable(view, candidates, chosen, wish) };
        }

        if (row.IsRecovery && wish.Before is null && wish.Ids.Count == 0 && OfOtherRecovery(view, chosen) is { } doubt)
        {
            return source with { Refusal = source.Refusal ?? doubt };
        }

        if (chosen.Id != newest.Id)
        {
            source = source with { Newer = newest };
            warnings.Add(new(
                OtherTime,
                $"{row.Title()} has a newer backup, of {newest.Time.ToDateTimeOffset():u}, from a run "
                + $"that lacks other volumes; --backup {BackupNames.ShortId(newest)} takes it"));
        }

        var history = candidates.HistoryIn(view);
        if (history.DiscarderOf(chosen) is { } restore)
        {
            warnings.Add(new(OtherTime, WarningOfReplaced(row, restore)));
        }

        var unused = UnusedCommitsOf(view, candidates, chosen, history, wish, warnings);
        return source with { Snapshot = chosen, Newer = unused ?? source.Newer };
    }

    // Nothing tells whether that recovery had the newest data, or went back in time.
    private static UseCaseException? OfOtherRecovery(StoreView view, BackupSnapshot chosen)
    {
        var state = view.Find<BackupRecord>(BackupNames.State)?.LastGood?.Snapshot;
        var isKnown = chosen.Series == 0
            || view.All<BackupRecord>().Any(record => record.LastGood?.Snapshot.Series == chosen.Series);
        if (state is null || isKnown)
        {
            return null;
        }

        var way = "choose a backup with \"swarmctl volume restore --from-backup\"";
        if (chosen.Series > state.Series)
        {
            var start = BackupHealth.KnownSeries(view).Append(chosen.Series).Where(next => next > state.Series).Min();
            var before = DateTimeOffset.FromUnixTimeSeconds(start - 1).UtcDateTime;
            way = $"for what the swarm before it left, recover with --before {before:s}Z, or else {way}";
        }

        return UseCaseException.Precondition(
            $"its newest backup, {BackupNames.ShortId(chosen)}, is by another recovery, which this state does not "
            + $"descend from, and may have older data; {way}");
    }

    // No older data takes the place of missing WAL unasked (BAK-93).
    private static UseCaseException Unreachable(
        StoreView view, RestoreCandidates candidates, BackupSnapshot point, RestoreWish wish)
    {
        var way = $"see \"swarmctl backup ls {CommandWords.Quote(candidates.Choice.Volume)}\"";
        if (point.Replay.Alternative is { } last)
        {
            var isReplaced = candidates.HistoryIn(view).DiscarderOf(last) is not null;
            var doubt = isReplaced ? ", whose content a restore has replaced" : "";
            way = $"the last reachable point is {last.Time.ToDateTimeOffset():u}{doubt}: "
                + $"swarmctl {wish.CommandFor(view, point.Id)} {BackupNames.ShortId(last)}";
        }

        return UseCaseException.Precondition(
            $"{candidates.Row.Title()} cannot be restored: {point.Replay.Obstacle}; {way}");
    }

    private static string WarningOfReplaced(VolumeRestore row, VolumeRestore restore)
    {
        var progress = restore.Progress;
        var warning = $"{row.Title()} gets content that the restore of "
            + $"{ContentHistory.SwapOf(restore).ToDateTimeOffset():u} has replaced";
        var way = $"{warning}; to get what that restore put in place, choose";
        if (restore.IsCopy())
        {
            return $"{warning} with that of {progress.BackupOf}; to get that again, restore with --backup-of";
        }

        if (restore.Snapshot is { } restored)
        {
            return $"{way} the backup {BackupNames.ShortId(restored)} of {progress.BackupOf}";
        }

        return progress.RestoredTime is { } time ? $"{way} a backup from before {time.ToDateTimeOffset():u}" : warning;
    }

    // Returns the later commits of a volume that gets a scheduled backup unasked; null if it has none to take.
    private static BackupSnapshot? UnusedCommitsOf(
        StoreView view,
        RestoreCandidates candidates,
        BackupSnapshot chosen,
        ContentHistory history,
        RestoreWish wish,
        List<RestoreWarning> warnings)
    {
        var isNamed = wish.Ids.Any(id => chosen.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase));
        if (isNamed || chosen.Replay is { End: > 0 } || candidates.Row.IsRecovery)
        {
            return null;
        }

        var stream = ReplayRules.StreamsOf(view, candidates.Choice.Volume).Find(other => other.Owner == chosen.Owner);
        var newest = stream is null ? null : WalStatus.NewestWithout(view, stream, nodeId: "");
        if (newest is null || newest.Time <= chosen.Time || history.DiscarderOf(newest) is not null)
        {
            return null;
        }

        var result = $"{candidates.Row.Title()} gets its backup of {chosen.Time.ToDateTimeOffset():u}";
        if (wish.Before is not null)
        {
            warnings.Add(new(OtherTime, $"{result}, because its continuous backups do not include that time"));
            return null;
        }

        if (newest.Lineage.Length > 0 && chosen.Lineage.Length > 0 && newest.Lineage != chosen.Lineage)
        {
            warnings.Add(new(
                OtherCopy, $"{result}; its newest commits are of another copy, as after a start on an empty volume"));
            return null;
        }

        warnings.Add(new(OtherTime, $"{result}; its continuous backups have later commits, which --before TIME takes"));
        return newest;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The snapshots that one row of a restore may get.</summary>
/// <param name="Row">A prepared row.</param>
/// <param name="Choice">What "latest" means for it.</param>
/// <param name="Snapshots">The complete ones of its repository, oldest first.</param>
public sealed record RestoreCandidates(
    VolumeRestore Row, SnapshotChoice Choice, IReadOnlyList<BackupSnapshot> Snapshots);

/// <summary>Chooses the snapshots of a project's volumes, from one run where it can (BAK-5). Pure.</summary>
public static class RunChoice
{
    // A run from before the volumes got different schedules is not worth what has been written since.
    private const long MaxSecondsGivenUp = 50 * 60 * 60;

    // Earlier releases do not name their runs.
    private const long MaxSecondsOfUnnamedRun = 15 * 60;

    /// <exception cref="UseCaseException">The user has named a backup that none of the volumes has.</exception>
    public static void RequireKnown(IEnumerable<string> ids, List<RestoreCandidates> all)
    {
        var unknown = ids.FirstOrDefault(id => !IsKnown(id, all));
        if (unknown is not null)
        {
            throw UseCaseException.Invalid(
                $"--backup: \"{unknown}\" must be the ID of a backup of one of the volumes; "
                + "see \"swarmctl backup ls NAME\"");
        }
    }

    /// <summary>Gives each row a snapshot, unless it has no backup and can stay as it is.</summary>
    /// <exception cref="UseCaseException">The user has to choose, or lost data has no backup.</exception>
    public static void Apply(StoreView view, List<RestoreCandidates> all, StartRestoreRequest request, RestorePlan plan)
    {
        foreach (var project in all.GroupBy(volume => volume.Row.Progress.Projects.FirstOrDefault()))
        {
            var options = project
                .Select(volume => (volume.Row, volume.Choice, Snapshots: OptionsOf(volume, all, request, plan)))
                .Where(volume => volume.Snapshots.Count > 0)
                .ToList();
            var written = options.Where(volume => !volume.Row.IsReadOnly()).Select(volume => volume.Snapshots).ToList();
            var replayed = written.RemoveAll(snapshots => snapshots[^1].Replay is not null);
            var run = project.Key is null ? null : CommonRun(written);

            // The other volumes do not go back to the run from which a single one was once restored.
            if (options.Exists(volume => volume.Choice.Replaced is not null))
            {
                run = CommonRun(written.ConvertAll(snapshots => snapshots[^1..]));
            }

            if (run is null && project.Key is not null && written.Count > 1)
            {
                plan.Warnings.Add($"the backups of project {project.Key} are from different runs");
            }

            if (project.Key is not null && replayed > 0 && written.Count > 0)
            {
                plan.Warnings.Add(
                    $"the database of project {project.Key} is newer than its other volumes, "
                    + "so its rows may name files that are missing");
            }

            foreach (var (row, _, snapshots) in options)
            {
                var chosen = (run is null ? null : OfRun(snapshots, run)) ?? snapshots[^1];
                ReplayRules.RequireReachable(row, chosen, ReplayRules.CommandOf(view, request, chosen.Id));
                RestoreRows.SetSnapshot(view, row, chosen, plan);
                if (chosen.Id != snapshots[^1].Id)
                {
                    row.Progress.NewestTime = snapshots[^1].Time;
                    plan.Warnings.Add(
                        $"{row.Title()} has a newer backup, of {snapshots[^1].Time.ToDateTimeOffset():u}, from a run "
                        + $"that lacks other volumes; --backup {BackupNames.ShortId(snapshots[^1])} takes it");
                }

                ReplayRules.NoteUnused(view, row, request, plan);
            }
        }
    }

    internal static bool IsKnown(string id, List<RestoreCandidates> all) =>
        all.Exists(volume => Named(volume, id, all) is not null);

    private static List<BackupSnapshot> OptionsOf(
        RestoreCandidates volume, List<RestoreCandidates> all, StartRestoreRequest request, RestorePlan plan)
    {
        var row = volume.Row;
        var named = request.Snapshots.Select(id => Named(volume, id, all)).OfType<BackupSnapshot>().Distinct().ToList();
        if (named.Count > 0)
        {
            if (named.Count > 1)
            {
                throw UseCaseException.Invalid($"--backup: {row.Title()} is named twice");
            }

            return named;
        }

        var limit = request.Before?.Seconds ?? long.MaxValue;
        var eligible = volume.Snapshots
            .Where(s => s.Time.Seconds <= limit && !IsOfOtherReplica(volume, s, all))
            .ToList();
        if (eligible.Count > 0 || volume.Choice.UnreadableIds.Count > 0)
        {
            var latest = volume.Choice.From(eligible, SnapshotChoice.Latest);
            plan.Warnings.AddRange(volume.Choice.DoubtsAbout(eligible, latest));
            if (request.Newest || latest.Replay is not null)
            {
                return [latest];
            }

            // No common run is worth a dump that does not load.
            eligible.RemoveAll(snapshot => latest.IsFallback && snapshot.Mode == BackupMode.Command);
            return eligible.FindAll(s => s.Id == latest.Id
                || (s.Owner == latest.Owner && s.Lineage == latest.Lineage
                    && s is { IsDamaged: false, Replay: null } && volume.Choice.MayBeLatest(s)));
        }

        var lack = $"{row.Title()} has no backup{(request.Before is null ? "" : " from before that time")}";
        if (row.ChangesNode() && !row.IsReadOnly())
        {
            throw UseCaseException.Precondition(
                $"{lack}; to go on without it, run "
                + $"\"swarmctl volume release {row.Volume} --node {row.Progress.SourceNodeName}\"");
        }

        plan.Warnings.Add($"{lack}, and is not restored");
        return [];
    }

    private static BackupSnapshot? Named(RestoreCandidates volume, string id, List<RestoreCandidates> all)
    {
        var matches = volume.Snapshots.Where(s => s.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase)).ToList();
        return id.Length > 0 && matches is [var only] && !IsOfOtherReplica(volume, only, all) ? only : null;
    }

    // Replicas share a repository.
    private static bool IsOfOtherReplica(RestoreCandidates volume, BackupSnapshot snapshot, List<RestoreCandidates> all)
    {
        var isRelated = snapshot.Lineage.Length > 0 && snapshot.Lineage == volume.Choice.Lineage;
        if (volume.Choice.Owners.Contains(snapshot.Owner))
        {
            return false;
        }

        var service = Path.GetFileNameWithoutExtension(snapshot.Owner);
        return (!isRelated && volume.Choice.Owners.Any(owner => Path.GetFileNameWithoutExtension(owner) == service))
            || all.Exists(
                other => other.Row.Volume == volume.Row.Volume && other.Choice.Owners.Contains(snapshot.Owner));
    }

    private static BackupSnapshot? CommonRun(List<List<BackupSnapshot>> volumes)
    {
        var oldest = volumes.MinBy(snapshots => snapshots[^1].Time.Seconds);
        return oldest?.FindLast(run => oldest[^1].Time.Seconds - run.Time.Seconds <= MaxSecondsGivenUp
            && volumes.TrueForAll(snapshots => OfRun(snapshots, run) is not null));
    }

    private static BackupSnapshot? OfRun(List<BackupSnapshot> snapshots, BackupSnapshot run) =>
        snapshots.FindLast(snapshot => run.Run.Length > 0 && snapshot.Run == run.Run)
        ?? snapshots
            .Where(snapshot => run.Run.Length == 0 || snapshot.Run.Length == 0)
            .Where(snapshot => Math.Abs(snapshot.Time.Seconds - run.Time.Seconds) <= MaxSecondsOfUnnamedRun)
            .MinBy(snapshot => Math.Abs(snapshot.Time.Seconds - run.Time.Seconds));
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds the backup run that a project's volumes come from, so that they fit together (BAK-5). Pure.</summary>
internal static class CommonRuns
{
    // A run from before the volumes got different schedules is not worth what has been written since.
    private const long MaxSecondsGivenUp = 50 * 60 * 60;

    // Earlier releases do not name their runs.
    private const long MaxSecondsOfUnnamedRun = 15 * 60;

    /// <summary>A snapshot of that run; null if each volume gets its newest.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="project">Empty for volumes that are in none.</param>
    /// <param name="volumes">Those of the restore that are in the project.</param>
    /// <param name="warnings">Gets the warnings.</param>
    public static BackupSnapshot? Of(
        StoreView view, string project, List<SourceOptions> volumes, List<RestoreWarning> warnings)
    {
        var written = volumes.FindAll(volume => volume.Snapshots.Count > 0 && !volume.Candidates.Row.IsReadOnly());
        var scheduled = written.FindAll(volume => volume.Snapshots[^1].Replay is null);
        if (project.Length == 0 || scheduled.Count == 0)
        {
            return null;
        }

        // No run fits a database that is replayed, so an older one would only lose more.
        if (scheduled.Count < written.Count)
        {
            warnings.AddRange(WarningsOfReplay(project, written));
            return null;
        }

        // The same holds beside a streamed database that stays, and for files that have no other copy.
        var streams = StreamsOf(view, project);
        var keepsDatabase = streams.Exists(stream => !volumes.Exists(v => v.Candidates.Row.Volume == stream.Volume));
        if (keepsDatabase || (streams.Count > 0 && volumes.Exists(v => VolumeKinds.IsLost(view, v.Candidates.Row))))
        {
            return null;
        }

        // The other volumes do not go back to the run from which a single one was once restored.
        var wasRestored = volumes.Exists(volume => volume.Candidates.Choice.Replaced is not null);
        var run = LatestOf(scheduled.ConvertAll(volume => wasRestored ? volume.Snapshots[^1..] : volume.Snapshots));
        if (run is null && scheduled.Count > 1)
        {
            var backups = scheduled[0].Candidates.Row.IsCopy() ? "for" : "of";
            warnings.Add(new(DifferentTimes, $"the backups {backups} project {project} are from different runs"));
        }

        return run;
    }

    /// <summary>A volume's snapshot of the same run as another; null if it has none.</summary>
    public static BackupSnapshot? SnapshotOf(List<BackupSnapshot> snapshots, BackupSnapshot run) =>
        snapshots.FindLast(snapshot => run.Run.Length > 0 && snapshot.Run == run.Run)
        ?? snapshots
            .Where(snapshot => run.Run.Length == 0 || snapshot.Run.Length == 0)
            .Where(snapshot => Math.Abs(snapshot.Time.Seconds - run.Time.Seconds) <= MaxSecondsOfUnnamedRun)
            .MinBy(snapshot => Math.Abs(snapshot.Time.Seconds - run.Time.Seconds));

    private static IEnumerable<RestoreWarning> WarningsOfReplay(string project, List<SourceOptions> volumes)
    {
        var newest = volumes.Select(volume => volume.Snapshots[^1]).ToLookup(source => source.Replay is not null);
        if (newest[true].Max(point => point.Time) > newest[false].Min(snapshot => snapshot.Time))
        {
            yield return new(
                DifferentTimes,
                $"the database of project {project} is newer than its other volumes, "
                + "so its rows may name files that are missing");
        }
    }

    private static List<WalStream> StreamsOf(StoreView view, string project) =>
    [
        .. view.All<WalStream>()
            .Where(stream => WalFacts.RecordOf(view, stream) is not null)
            .Where(stream => ProblemObjects.StackOf(view.FindByName<Service>(stream.Service)) == project),
    ];

    private static BackupSnapshot? LatestOf(List<List<BackupSnapshot>> volumes)
    {
        var oldest = volumes.MinBy(snapshots => snapshots[^1].Time.Seconds)!;
        return oldest.FindLast(run => oldest[^1].Time.Seconds - run.Time.Seconds <= MaxSecondsGivenUp
            && volumes.TrueForAll(snapshots => SnapshotOf(snapshots, run) is not null));
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;

namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>Counts the rows and files before a restore, and compares what is left with what was announced.</summary>
internal sealed class LossOracle(Project project)
{
    private readonly Dictionary<string, HashSet<Item>> _before = Project.Volumes.ToDictionary(v => v, project.ItemsOf);
    private readonly List<(string Volume, BackupSnapshot Snapshot)> _backups = [.. BackupsOf(project)];

    private readonly HashSet<string> _lost =
        [.. Project.Volumes.Where(volume => !project.World.Agents[project.NodeOf(volume)].IsUp)];

    public static void Require(bool holds, string violation)
    {
        if (!holds)
        {
            throw new ViolationException(nameof(LossOracle), violation);
        }
    }

    public HashSet<Item> Before(string volume) => _before[volume];

    /// <param name="line">The command.</param>
    /// <param name="shown">Its plan.</param>
    /// <param name="limit">The time that it names, if any.</param>
    public void Check(string line, List<VolumeRestore> shown, DateTimeOffset? limit)
    {
        foreach (var volume in Project.Volumes)
        {
            var after = project.ItemsOf(volume);
            if (shown.Find(row => row.Volume == volume) is not { Snapshot: { } source } row)
            {
                Require(after.SetEquals(_before[volume]), $"{volume} has changed, although it is not in the plan");
                continue;
            }

            var since = source.Time.ToDateTimeOffset();
            Require(row.Progress.Loss.Contains($"since {since:u}"), $"the loss of {volume} is \"{row.Progress.Loss}\"");
            var isReplaced = shown[0].Plan.Warnings.Any(w => w.StartsWith($"volume {volume} gets content that the"));
            var isChosen = limit is not null || line.Contains("-backup ") || !_lost.Contains(volume);
            Require(!isReplaced || isChosen, $"the lost {volume} gets content that was discarded");
            if (isReplaced)
            {
                continue;
            }

            var missing = _before[volume].Except(after).Where(item => item.Time < since).ToList();
            Require(missing.Count == 0, $"{volume} lacks {missing.Count} from before {since:O}: {Describe(missing)}");
            var revived = after.Except(_before[volume]).Where(item => !WasRolledBack(volume, item)).ToList();
            Require(revived.Count == 0, $"{volume} has discarded items again, unannounced: {Describe(revived)}");
            if (WantsTheLeastLoss(line, volume, shown))
            {
                RequireNoBetterBackup(volume, after, limit);
            }
        }
    }

    private static string Describe(List<Item> items) =>
        items.Count == 0 ? "" : $"{items.Min(item => item.Time):O} to {items.Max(item => item.Time):O}";

    private static IEnumerable<(string, BackupSnapshot)> BackupsOf(Project project) =>
        from volume in Project.Volumes
        let bases = volume == Project.Db ? project.World.Wal.Replays.Bases : []
        from snapshot in project.World.Target.SnapshotsIn(BackupNames.RepositoryOf(volume)).Concat(bases)
        select (volume, snapshot);

    // Otherwise the user has asked for a backup, or for the last run of an intact project.
    private bool WantsTheLeastLoss(string line, string volume, List<VolumeRestore> shown)
    {
        var isNamed = line.Contains(" --backup ") || (line.Contains("--from-backup") && !line.Contains(" latest"));
        var isReplayed = shown.Exists(row => row.Snapshot?.Replay is not null);
        return !isNamed && (_lost.Contains(volume) || isReplayed || line.Contains("--newest"));
    }

    private bool WasRolledBack(string volume, Item item) =>
        volume == Project.Db && project.Database.Postgres.Entries[item.Number - 1].IsRolledBack;

    private void RequireNoBetterBackup(string volume, HashSet<Item> after, DateTimeOffset? limit)
    {
        foreach (var (_, snapshot) in _backups.Where(backup => backup.Volume == volume))
        {
            var items = project.ItemsIn(volume, project.World.Target.Contents[snapshot.Id]);
            var time = (snapshot.Wal?.Until ?? snapshot.Time).ToDateTimeOffset();
            var isAvailable = items.IsSubsetOf(_before[volume]) && !(time.AddSeconds(1) > limit);
            Require(
                !isAvailable || items.All(item => after.Contains(item) || item.Time >= limit),
                $"{snapshot.Mode} backup of {volume} of {time:O} has {items.Except(after).Count()} items more");
        }
    }
}

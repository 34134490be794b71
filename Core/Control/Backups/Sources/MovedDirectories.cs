using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds the backups that a bound directory got at an earlier path. Pure.</summary>
public static class MovedDirectories
{
    private const int MaxPaths = 10;

    /// <summary>The paths that a row's slots claim, and that no service binds any more; newest first.</summary>
    public static List<string> FormerPathsOf(StoreView view, VolumeRestore row)
    {
        if (row is not { Bind.IsReadOnly: false, Progress: { } progress } || progress.BackupOf != row.Volume)
        {
            return [];
        }

        var paths =
            from own in row.ClaimsIn(view)
            from other in view.LocalVolumes.ClaimsBy(own.Service)
            where other.Slot == own.Slot && LocalMounts.IsBind(other.Volume)
            where !view.LocalVolumes.ClaimsOf(other.Volume).Any(claim => OperationPlans.IsMounted(view, claim))
            orderby other.Meta.Version.Index descending
            select LocalMounts.Normalize(other.Volume);
        return [.. paths.Except([row.Volume]).Take(MaxPaths)];
    }

    /// <summary>
    /// Gives a row the backups of a former path if the user has named one of them, or its own path has none.
    /// </summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="own">The backups of its path.</param>
    /// <param name="former">Those of its former paths.</param>
    /// <param name="wanted">The time limit, and the backups that the user has named.</param>
    /// <param name="warnings">Gets a warning.</param>
    public static RestoreCandidates Choose(
        StoreView view,
        RestoreCandidates own,
        List<RestoreCandidates> former,
        StartRestoreRequest wanted,
        List<RestoreWarning> warnings)
    {
        var row = own.Row;
        var related = former.FindAll(other => IsSameDirectory(view, own, other));
        var lacksBackup = !HasEligible(own) && own.Choice.UnreadableIds.Count == 0;
        var named = related.Find(other => other.HasNamed(wanted));
        var chosen = named ?? (lacksBackup ? related.Find(HasEligible) : null);
        if (own.HasNamed(wanted))
        {
            return own;
        }

        if (chosen is not null)
        {
            warnings.Add(new(OtherCopy, $"{row.Title()} gets a backup of its earlier path, {chosen.Choice.Volume}"));
            return chosen;
        }

        foreach (var path in former.Where(other => lacksBackup && HasEligible(other)).Select(c => c.Choice.Volume))
        {
            warnings.Add(new(
                OtherCopy,
                $"if {row.Volume} was moved from {path}, run "
                + $"\"swarmctl volume restore {CommandWords.Quote(row.Volume)} "
                + $"--backup-of {CommandWords.Quote(path)} --from-backup latest --force\""));
        }

        return own;

        bool HasEligible(RestoreCandidates path) =>
            path.Snapshots.Any(snapshot => snapshot.Time.Seconds <= (wanted.Before?.Seconds ?? long.MaxValue));
    }

    // The lineage moves with a directory, but a copy may lack it. A project's directories keep their names.
    private static bool IsSameDirectory(StoreView view, RestoreCandidates own, RestoreCandidates former)
    {
        var lineages = own.Snapshots.Select(snapshot => snapshot.Lineage).Where(lineage => lineage.Length > 0);
        return former.Snapshots.IntersectBy(lineages, snapshot => snapshot.Lineage).Any()
            || HasSameName(view, own.Row, former.Choice.Volume);
    }

    // No other directory of the row's services may end as much like the former path.
    private static bool HasSameName(StoreView view, VolumeRestore row, string path)
    {
        var own = CommonEnd(row.Volume, path);
        var others = RestoreFacts.UsersOf(view, row)
            .SelectMany(service => BindMounts.Of(service.Spec))
            .Select(mount => LocalMounts.Normalize(mount.Source))
            .Except([row.Volume]);
        return own > 0 && others.All(other => CommonEnd(other, path) < own);
    }

    private static int CommonEnd(string first, string second) => Enumerable.Reverse(first.Split('/'))
        .Zip(Enumerable.Reverse(second.Split('/')))
        .TakeWhile(names => names.First == names.Second)
        .Count();
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>The sources that would do for one volume, whatever its project's other volumes have. Pure.</summary>
/// <param name="Candidates">Those of the name that it takes its backups from.</param>
/// <param name="Snapshots">Oldest first. The last loses the least; the others are for the sake of a common run.</param>
internal sealed record SourceOptions(RestoreCandidates Candidates, List<BackupSnapshot> Snapshots)
{
    /// <summary>If it is set, the snapshots have only the newest good one that the user could choose.</summary>
    public UseCaseException? Refusal { get; private init; }

    /// <param name="view">The cluster state.</param>
    /// <param name="names">The volume's own candidates, and then those of its earlier names.</param>
    /// <param name="neighbours">The own candidates of all volumes of the restore.</param>
    /// <param name="wish">What was asked for.</param>
    /// <param name="isFromStore">As in <see cref="BackupCatalog"/>.</param>
    /// <param name="warnings">Gets the warnings.</param>
    public static SourceOptions Of(
        StoreView view,
        List<RestoreCandidates> names,
        List<RestoreCandidates> neighbours,
        RestoreWish wish,
        bool isFromStore,
        List<RestoreWarning> warnings)
    {
        var candidates = names[0];
        try
        {
            candidates = candidates.Row.Bind is null
                ? EarlierVolumes.Choose(view, names[0], names[1..], wish.Request, warnings)
                : MovedDirectories.Choose(view, names[0], names[1..], wish.Request, warnings);
            candidates = candidates.OnHistory(view, wish, isFromStore);
            var snapshots = wish.OfVolume is { } single
                ? [OfVolume(candidates, single, warnings)]
                : OfProject(candidates, neighbours, wish, warnings);
            return new SourceOptions(candidates, snapshots);
        }
        catch (UseCaseException refusal)
        {
            var intact = candidates.Snapshots.Where(s => !s.IsDamaged && candidates.Choice.MayBeLatest(s));
            var best = intact.OrderBy(snapshot => snapshot.Doubt == BackupDoubt.None).TakeLast(1);
            return new SourceOptions(candidates, [.. best]) { Refusal = refusal };
        }
    }

    private static BackupSnapshot OfVolume(
        RestoreCandidates candidates, RestoreFromBackupRequest request, List<RestoreWarning> warnings)
    {
        var (_, choice, snapshots) = candidates;
        var isLatest = SnapshotChoice.IsLatest(request.Snapshot);
        if (request.Before is not null)
        {
            snapshots = choice.Before(snapshots, request.Before, isLatest);
        }

        var snapshot = choice.From(snapshots, request.Snapshot);
        warnings.AddRange(isLatest ? choice.DoubtsAbout(snapshots, snapshot) : []);
        return snapshot;
    }

    private static List<BackupSnapshot> OfProject(
        RestoreCandidates candidates,
        List<RestoreCandidates> neighbours,
        RestoreWish wish,
        List<RestoreWarning> warnings)
    {
        var (row, choice, snapshots) = candidates;
        var named = wish.Ids.Select(id => candidates.Named(id, neighbours))
            .OfType<BackupSnapshot>()
            .Distinct()
            .ToList();
        if (named.Count > 1)
        {
            throw UseCaseException.Invalid($"--backup: {row.Title()} is named twice");
        }

        if (named.Count == 1)
        {
            return named;
        }

        // A recovery is strict about other replicas by itself, and says so.
        var limit = wish.Request.Before?.Seconds ?? long.MaxValue;
        var eligible = snapshots
            .Where(s => s.Time.Seconds <= limit && (row.IsRecovery || !candidates.IsOfOtherReplica(s, neighbours)))
            .ToList();
        if (eligible.Count == 0 && choice.UnreadableIds.Count == 0)
        {
            ReportLack(row, wish, warnings);
            return [];
        }

        var latest = choice.From(eligible, SnapshotChoice.Latest);
        warnings.AddRange(choice.DoubtsAbout(eligible, latest));
        if (wish.Request.Newest || latest.Replay is not null)
        {
            return [latest];
        }

        // No common run is worth a dump that does not load.
        eligible.RemoveAll(snapshot => latest.IsFallback && snapshot.Mode == BackupMode.Command);
        return eligible.FindAll(snapshot => snapshot.Id == latest.Id || IsEarlierOfSameCopy(snapshot));

        bool IsEarlierOfSameCopy(BackupSnapshot snapshot) =>
            snapshot.Owner == latest.Owner
            && snapshot.Lineage == latest.Lineage
            && snapshot is { IsDamaged: false, Replay: null, Doubt: BackupDoubt.None }
            && choice.MayBeLatest(snapshot);
    }

    private static void ReportLack(VolumeRestore row, RestoreWish wish, List<RestoreWarning> warnings)
    {
        if (row.IsRecovery)
        {
            return;
        }

        var none = $"has no backup{(wish.Before is null ? "" : " from before that time")}";
        if (row.IsCopy())
        {
            throw UseCaseException.Precondition(
                $"{row.Progress.BackupOf} {none}; see \"swarmctl backup ls\", or name the other volumes with --only");
        }

        var lack = $"{row.Title()} {none}";
        if (row.ChangesNode() && !row.IsReadOnly())
        {
            throw UseCaseException.Precondition(
                $"{lack}; to go on without it, run "
                + $"\"swarmctl volume release {row.Volume} --node {row.Progress.SourceNodeName}\"");
        }

        warnings.Add(new(NotRestored, $"{lack}, and is not restored"));
    }
}

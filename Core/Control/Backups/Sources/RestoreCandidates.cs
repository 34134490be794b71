using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The snapshots and points in time that one row of a restore may get. Pure.</summary>
/// <param name="Row">The volume's row.</param>
/// <param name="Choice">What "latest" means for it.</param>
/// <param name="Snapshots">Oldest first.</param>
public sealed record RestoreCandidates(
    VolumeRestore Row, SnapshotChoice Choice, IReadOnlyList<BackupSnapshot> Snapshots)
{
    /// <summary>The candidates under the volume's own name, and then those under its earlier names.</summary>
    internal static List<RestoreCandidates> AllOf(StoreView view, VolumeCatalog volume, RestoreWish wish)
    {
        var choice = SnapshotChoices.Of(view, volume.Row, wish.Request.LostNodeId);
        if (!volume.Row.IsRecovery)
        {
            var hint = wish.OfVolume is null ? "--before TIME or --backup ID" : "--from-backup ID";
            choice = choice with { SkipsUnreadable = wish.Request.SkipsUnreadable, Hint = hint };
        }

        var all = new List<RestoreCandidates>();
        foreach (var catalog in volume.Earlier.Prepend(volume.Own))
        {
            var own = choice with { Volume = catalog.Volume, UnreadableIds = catalog.UnreadableIds };
            var points = PointsOf(view, volume.Row, catalog, own, wish);
            all.Add(new RestoreCandidates(volume.Row, own, [.. catalog.Scheduled.Concat(points).OrderBy(s => s.Time)]));
        }

        return all;
    }

    /// <summary>The only one whose ID starts like that; null if there is none, or it is another replica's.</summary>
    /// <param name="id">From the user.</param>
    /// <param name="all">The candidates of the restore's other rows.</param>
    internal BackupSnapshot? Named(string id, IReadOnlyList<RestoreCandidates> all)
    {
        var matches = Snapshots.Where(s => s.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase)).ToList();
        return id.Length > 0 && matches is [var only] && !IsOfOtherReplica(only, all) ? only : null;
    }

    /// <summary>Whether the user has named one of them.</summary>
    internal bool HasNamed(StartRestoreRequest request) => request.Snapshots.Any(id => Named(id, []) is not null);

    /// <summary>Replicas share a repository.</summary>
    internal bool IsOfOtherReplica(BackupSnapshot snapshot, IReadOnlyList<RestoreCandidates> all)
    {
        if (Choice.Owners.Contains(snapshot.Owner))
        {
            return false;
        }

        var isRelated = snapshot.Lineage.Length > 0 && snapshot.Lineage == Choice.Lineage;
        var service = Path.GetFileNameWithoutExtension(snapshot.Owner);
        return (!isRelated && Choice.Owners.Any(owner => Path.GetFileNameWithoutExtension(owner) == service))
            || all.Any(other => other.Row.Volume == Row.Volume && other.Choice.Owners.Contains(snapshot.Owner));
    }

    internal ContentHistory HistoryIn(StoreView view) =>
        new(view, Row.Progress?.BackupOf ?? Row.Volume, Choice.Owners, Choice.Volume);

    /// <summary>
    /// Leaves out what restores had discarded by the time that is asked for, or by the loss of the volume. Only an
    /// intact volume's "latest" and a named backup can be of such content.
    /// </summary>
    internal RestoreCandidates OnHistory(StoreView view, RestoreWish wish, bool isFromStore)
    {
        var followsHistory = wish.Before is not null || Row.ChangesNode() || VolumeKinds.IsLost(view, Row);
        if (!followsHistory || HasNamed(wish.Request))
        {
            return this;
        }

        var history = HistoryIn(view);
        var discarded = Snapshots.Where(IsDiscarded).ToList();
        var kept = Snapshots.Where(snapshot => !IsDiscarded(snapshot)).ToList();

        // The store knows only the last snapshots, and those that were restored.
        var restored = history.RestoredBy(wish.Before).Where(s => isFromStore && s.Replay is null && !IsDiscarded(s));
        kept = [.. kept.UnionBy(restored, snapshot => snapshot.Id).OrderBy(snapshot => snapshot.Time)];
        var eligible = kept.FindAll(snapshot => wish.Before is null || snapshot.Time <= wish.Before);
        if (eligible.Count == 0)
        {
            return this;
        }

        var replaced = discarded.FindLast(
            snapshot => Choice.Owners.Contains(snapshot.Owner) && snapshot.Time > eligible[^1].Time);
        return this with { Snapshots = kept.ConvertAll(WithAlternative), Choice = Choice with { Replaced = replaced } };

        bool IsDiscarded(BackupSnapshot snapshot) => history.DiscarderOf(snapshot, wish.Before) is not null;

        // What is offered in place of missing WAL is on that history too.
        BackupSnapshot WithAlternative(BackupSnapshot point)
        {
            if (point.Replay?.Alternative is not { } offered || !IsDiscarded(offered))
            {
                return point;
            }

            var corrected = point.Clone();
            corrected.Replay.Alternative = kept.FindLast(other => other.Owner == point.Owner
                && other.Time <= point.Time
                && other is { IsDamaged: false, IsForeign: false, Replay: null or { Obstacle: "" } });
            return corrected;
        }
    }

    // The points in time that a wish means, which are then chosen among like snapshots.
    private static IEnumerable<BackupSnapshot> PointsOf(
        StoreView view, VolumeRestore row, BackupCatalog catalog, SnapshotChoice choice, RestoreWish wish)
    {
        var streams = ReplayRules.StreamsOf(view, catalog.Volume);
        var isSourceLost = row.IsRecovery || row.Progress?.IsSourceLost == true;
        var lostNodeId = isSourceLost ? row.SourceNodeId : wish.Request.LostNodeId;
        if (catalog.IsFromStore)
        {
            return streams.Where(stream => choice.Owners.Contains(stream.Owner))
                .Select(stream => WalStatus.NewestWithout(view, stream, lostNodeId))
                .OfType<BackupSnapshot>();
        }

        if (catalog.Wal is not { } wal)
        {
            return [];
        }

        var points = new WalPoints(view, streams, wal.Uploads, wal.Spools)
        {
            Scheduled = catalog.Scheduled,
            LostNodeId = lostNodeId,
            AcceptsGaps = row.IsRecovery || choice.SkipsUnreadable,
        };
        if (wish.Ids.SelectMany(points.Named).DistinctBy(point => point.Id).ToList() is { Count: > 0 } named)
        {
            return named;
        }

        if (wish.Before is { } before)
        {
            return points.Before(before);
        }

        if (!wish.WantsLastCommit(view, row))
        {
            return catalog.Scheduled.Count == 0 ? wal.Uploads.Bases.Select(WalPoints.Alone) : [];
        }

        // After a start on an empty volume, a plain restore means the data that the scheduled backups have.
        var isPlain = !isSourceLost && wish.Request is { Newest: false, LostNodeId: "" };
        var lineage = isPlain ? VolumeKinds.FormerLineageOf(view, row) : null;
        var newest = points.Newest().Where(point => lineage is null || point.Lineage == lineage).ToList();
        if (newest.Count > 0 || !isSourceLost)
        {
            return newest;
        }

        // No WAL leads to the present chain. The history tells which base backups its content still descends from.
        return wal.Uploads.Bases
            .SelectMany(first => new[] { AtItsEnd(first), points.Reach(first) })
            .DistinctBy(point => point.Id);

        // A base backup has the commits up to its end, and its own time is that of its start.
        static BackupSnapshot AtItsEnd(BackupSnapshot first) => new(WalPoints.Alone(first)) { Time = first.Wal.Until };
    }
}

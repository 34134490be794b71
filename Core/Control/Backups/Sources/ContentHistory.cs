using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Tells which backups a volume's content descends from. A restore puts back the content of an earlier time, and so
/// discards what was written between that time and its swap. An undo does the same, with the time of the undone
/// swap (BAK-120). Pure.
/// </summary>
public sealed class ContentHistory
{
    private readonly StoreView _view;
    private readonly string _repository;

    // Newest first.
    private readonly List<VolumeRestore> _restores;

    /// <param name="view">The cluster state.</param>
    /// <param name="volume">The volume or bind mount whose restores count.</param>
    /// <param name="owners">The slots whose copy it is.</param>
    /// <param name="backupOf">The name whose backups are asked about; by default the volume's own.</param>
    public ContentHistory(StoreView view, string volume, IReadOnlyCollection<string> owners, string? backupOf = null)
    {
        _view = view;
        _repository = backupOf ?? volume;
        _restores =
        [
            .. view.All<VolumeRestore>()
                .Where(row => row.Volume == volume && HasReplacedContent(view, row))
                .Where(row => BindUnits.OwnersOf(row).Exists(owners.Contains))
                .OrderByDescending(SwapOf),
        ];
    }

    /// <summary>A volume's snapshots for a listing, which says of each whether a restore has replaced it.</summary>
    public static IEnumerable<BackupSnapshot> Marked(StoreView view, string volume, IEnumerable<BackupSnapshot> all)
    {
        var histories = new Dictionary<string, ContentHistory>();
        foreach (var snapshot in all)
        {
            if (!histories.TryGetValue(snapshot.Owner, out var history))
            {
                history = new ContentHistory(view, volume, [snapshot.Owner]);
                histories.Add(snapshot.Owner, history);
            }

            yield return new BackupSnapshot(snapshot) { IsReplaced = history.DiscarderOf(snapshot) is not null };
        }
    }

    /// <summary>The restore that has discarded a backup's state; null if the content descends from it.</summary>
    /// <param name="backup">A snapshot or a point in time.</param>
    /// <param name="at">The moment whose content is meant; null for the present.</param>
    public VolumeRestore? DiscarderOf(BackupSnapshot backup, Timestamp? at = null)
    {
        // The times of WAL are by the clock of the database's machine, so its chain is the better witness.
        if (at is null && IsOfPresentChain(backup))
        {
            return null;
        }

        var time = backup.Time;
        foreach (var restore in AncestorsAt(at).TakeWhile(restore => time <= SwapOf(restore)))
        {
            if (OriginOf(restore) is not { } origin || time > origin)
            {
                return restore;
            }
        }

        return null;
    }

    /// <summary>The backups that restores have put in place on the way to the content of a moment.</summary>
    internal IEnumerable<BackupSnapshot> RestoredBy(Timestamp? at) =>
        from restore in AncestorsAt(at)
        where restore.Snapshot is not null && restore.Progress.BackupOf == _repository
        select restore.Snapshot;

    /// <summary>For each restore that has gone back, the times that the present content lacks.</summary>
    internal IEnumerable<(Timestamp Start, Timestamp End)> Gaps() =>
        from restore in AncestorsAt(null)
        let origin = OriginOf(restore)
        where origin is not null && !IsLastCommitOfLostNode(restore)
        select (origin, SwapOf(restore));

    /// <summary>Whether a row got every commit that had left its lost node.</summary>
    internal static bool IsLastCommitOfLostNode(VolumeRestore row) =>
        row is { Progress.IsSourceLost: true, Snapshot.Replay: { End: > 0, Before: null, Warning: "" } };

    /// <summary>Earlier releases have noted only the end of a restore.</summary>
    internal static Timestamp SwapOf(VolumeRestore row) =>
        row.Progress.SwappedAt ?? row.Progress.EndedAt ?? row.Meta.UpdatedAt;

    // An upgrade keeps the rows, and the remainder of a dump keeps the files.
    private static bool HasReplacedContent(StoreView view, VolumeRestore row)
    {
        if (row.Progress is not { Outcome: Outcome.Succeeded } progress || row.IsReadOnly())
        {
            return false;
        }

        return progress.Source is not (Source.Upgrade or Source.Remainder)
            && view.Find<VolumeRestore>(progress.UndoesId)?.Progress.Source != Source.Remainder;
    }

    private bool IsOfPresentChain(BackupSnapshot backup) =>
        backup.Wal is { ChainId: var chainId }
        && ReplayRules.StreamsOf(_view, _repository).Exists(
            stream => stream.Owner == backup.Owner && stream.History is not null && !stream.HasDiscarded(chainId));

    // The restores that have led to the content of a moment, newest first.
    private IEnumerable<VolumeRestore> AncestorsAt(Timestamp? at)
    {
        var limit = at;
        foreach (var restore in _restores)
        {
            if (limit is not null && SwapOf(restore) >= limit)
            {
                continue;
            }

            yield return restore;
            limit = OriginOf(restore);
            if (limit is null)
            {
                yield break;
            }
        }
    }

    // When the volume had the content that a restore has put in place; null for other data, such as an archive.
    private Timestamp? OriginOf(VolumeRestore restore)
    {
        if (restore.Progress.UndoesId.Length == 0)
        {
            var isOwn = restore.Snapshot is not null && restore.Progress.BackupOf == _repository;
            return isOwn ? restore.Progress.RestoredTime : null;
        }

        return _view.Find<VolumeRestore>(restore.Progress.UndoesId) is { } undone
            ? SwapOf(undone)
            : restore.Progress.RestoredTime;
    }
}

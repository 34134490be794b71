using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Turns continuous backups into the points in time that a request means, which a restore then chooses among like
/// snapshots. One that needs missing WAL has an obstacle, so that no older data takes its place unasked (BAK-93). Pure.
/// </summary>
/// <param name="view">The cluster state.</param>
/// <param name="streams">The volume's.</param>
/// <param name="uploads">What the target has of those.</param>
/// <param name="spools">By chain, the reply of each spool that has answered.</param>
public sealed class WalPoints(
    StoreView view, List<WalStream> streams, WalCatalog uploads, IReadOnlyDictionary<string, WalReply> spools)
{
    private readonly WalCatalog _all = new(uploads.Snapshots.Concat(
        from spool in spools.Values
        where spool.Span?.Until is not null
        select new BackupSnapshot { Mode = BackupMode.Wal, Wal = spool.Span, Time = spool.Span.Until }));

    private readonly List<ReplayFault> _faults = ReplayFaults.In(view);

    /// <summary>The volume's scheduled backups, oldest first.</summary>
    public IReadOnlyList<BackupSnapshot> Scheduled { get; init; } = [];

    /// <summary>The node that has died with the server. A spool that was there has never been promised.</summary>
    public string LostNodeId { get; init; } = "";

    /// <summary>Missing WAL is only a warning.</summary>
    public bool AcceptsGaps { get; init; }

    // Those that the target, a spool or the cluster state knows to have had WAL.
    private List<string> ChainIds => field ??=
    [
        .. _all.Snapshots.Select(snapshot => snapshot.Wal.ChainId)
            .Union(streams.SelectMany(row => row.Ranges).Select(range => range.ChainId))
            .Union(streams.SelectMany(row => row.Chains).Where(c => c.Received?.Until is not null).Select(c => c.Id)),
    ];

    /// <summary>Whether an ID asks for all WAL that has arrived.</summary>
    public static bool IsEnd(string id) => WalPointIds.Parse(id) is { Before: null };

    /// <summary>A base backup without any later WAL.</summary>
    public static BackupSnapshot Alone(BackupSnapshot first) =>
        new(first) { Contents = null, Replay = new WalReplay { Base = first } };

    /// <summary>The point that has this ID, or the base backups whose ID starts with it.</summary>
    public IEnumerable<BackupSnapshot> Named(string id)
    {
        if (WalPointIds.Parse(id) is not var (baseId, before))
        {
            return _all.Bases.Where(s => s.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase)).Select(Alone);
        }

        var first = _all.Bases.Find(s => s.Id.StartsWith(baseId, StringComparison.Ordinal));
        var chainId = first?.Wal.ChainId ?? ChainIds.Find(other => other.StartsWith(baseId, StringComparison.Ordinal));
        if (chainId is null)
        {
            return [];
        }

        var point = before?.ToTimestamp() switch
        {
            null => EndOf(chainId),
            { } time when first is not null => Exact([first], time),
            { } time => At(chainId, time),
        };
        return point is null ? [] : [new BackupSnapshot(point) { Id = id }];
    }

    /// <summary>For each copy of the volume, the end of its history. That is never what a restore has left.</summary>
    public IEnumerable<BackupSnapshot> Newest() => ChainIds
        .Where(id => !streams.Exists(row => row.HasDiscarded(id)))
        .Select(EndOf)
        .Concat(streams.Select(RestoredPointOf))
        .OfType<BackupSnapshot>()
        .GroupBy(point => (point.Owner, point.Lineage))
        .Select(copy => copy.MaxBy(point => (point.Time, point.Replay.Obstacle.Length == 0))!);

    /// <summary>For each stream that had begun by then, the point with exactly the earlier commits.</summary>
    public IEnumerable<BackupSnapshot> Before(Timestamp time)
    {
        foreach (var row in streams)
        {
            if (Exact(_all.Bases.FindAll(b => b.Owner == row.Owner && b.Wal.Until <= time), time) is { } exact)
            {
                yield return exact;
                continue;
            }

            var reachable = LastBefore(row, time);
            var lineage = reachable?.Lineage ?? row.Ranges.LastOrDefault(range => range.Start <= time)?.Lineage;
            var isExpected = WalFacts.RecordOf(view, row) is not null || row.Ranges.Any(range => range.End >= time);
            var isAfterEnd = row is { EndReason.Length: > 0, EndedAt: { } end }
                && end <= time
                && reachable?.Time.Seconds <= end.Seconds;
            var cause = isAfterEnd
                ? $"after their last point {row.EndReason}, and they had no new base backup yet"
                : "the server was not running, or its WAL has not arrived";
            var gap = $"its continuous backups do not reach {time.ToDateTimeOffset():u}: {cause}";
            var point = isExpected && lineage is not null ? Blocked(row, lineage, time, gap, reachable) : reachable;
            if (point is not null)
            {
                yield return point;
            }
        }
    }

    /// <summary>A base backup with all WAL of its chain that follows it without a gap.</summary>
    public BackupSnapshot Reach(BackupSnapshot first) => Reach(first, first.Wal.ChainId) ?? Alone(first);

    /// <summary>The same commits, replayed from an earlier base backup; null if none leads to them.</summary>
    public BackupSnapshot? FromEarlierBase(BackupSnapshot point)
    {
        var own = point.Replay.Base;
        foreach (var first in BasesOf(point.Wal.ChainId).Where(first => first.Time < own.Time).Reverse())
        {
            var other = point.Clone();
            other.Replay.Base = first;
            other.Replay.NeedsUpload = true;
            other.SizeBytes = first.SizeBytes + (long)(point.Replay.End - first.Wal.End);
            if (PartsOf(other).Count > 0)
            {
                return other;
            }
        }

        return null;
    }

    /// <summary>The uploads and spools with the WAL of a point, oldest first; none if a part is missing.</summary>
    public List<WalPart> PartsOf(BackupSnapshot point)
    {
        var first = point.Replay.Base;
        var cover = _all.CoverOf(first, point.Wal.ChainId);
        var count = cover.FindIndex(part => part.Wal.ChainId == point.Wal.ChainId && part.Wal.End >= point.Replay.End);
        var parts = new List<WalPart>();
        var reach = new WalSpan { ChainId = first.Wal.ChainId, End = first.Wal.Start };
        foreach (var part in cover.Take(count + 1))
        {
            var span = part.Wal;
            var chain = streams.SelectMany(row => row.Chains).FirstOrDefault(other => other.Id == span.ChainId);
            parts.Add(new WalPart
            {
                SnapshotId = part.Id,
                NodeId = part.Id.Length > 0 ? "" : chain?.NodeId ?? "",
                Start = span.ChainId == reach.ChainId ? reach.End : span.Parent.Start,
                ChainId = span.ChainId,
                Timeline = span.Server.Timeline,
                Parent = span.ChainId == first.Wal.ChainId ? null : span.Parent,
            });
            reach = span;
        }

        return parts;
    }

    // The same data under an ID that asks for no more.
    private static BackupSnapshot Pinned(BackupSnapshot point)
    {
        if (point.Replay.End == 0 || point.Replay.Before is not null)
        {
            return point;
        }

        var pinned = point.Clone();
        pinned.Replay.Before = point.Wal.Until;
        pinned.Id = IdOf(point.Replay.Base, point.Wal.ChainId, point.Wal.Until);
        return pinned;
    }

    // Several chains can continue that of one base backup.
    private static string IdOf(BackupSnapshot first, string chainId, Timestamp? before) =>
        WalPointIds.Of(chainId == first.Wal.ChainId ? first.Id : chainId, before?.ToDateTimeOffset());

    private WalFork? ParentOf(string chainId) => _all.ForksOf(chainId).LastOrDefault()
        ?? streams.SelectMany(row => row.Chains).FirstOrDefault(chain => chain.Id == chainId)?.Received?.Parent;

    private List<BackupSnapshot> BasesOf(string chainId) => _all.BasesOf(chainId)
        .FindAll(first => !_faults.Exists(fault => fault.BaseId == first.Id && fault.Reachable is null));

    // A chain that continues another is the database's history only from its own beginning.
    private BackupSnapshot? Exact(List<BackupSnapshot> bases, Timestamp time)
    {
        var own = bases.Select(first => At(first, first.Wal.ChainId, time));
        var continued =
            from chainId in ChainIds
            where ParentOf(chainId) is { } fork && fork.Since <= time
            from first in bases
            select At(first, chainId, time);
        return own.LastOrDefault(point => point is not null) ?? continued.LastOrDefault(point => point is not null);
    }

    // The last reachable point of the history that the database had at a time.
    private BackupSnapshot? LastBefore(WalStream row, Timestamp time)
    {
        var isSinceRestore = row.History?.RestoredAt?.CompareTo(time) <= 0;
        var points = ChainIds
            .Where(id => !(isSinceRestore && row.HasDiscarded(id)) && !(ParentOf(id)?.Since.CompareTo(time) > 0))
            .Select(id => UpTo(id, time));
        if (isSinceRestore && row.History!.Restored is { } restored)
        {
            points = points.Append(UpTo(restored.ChainId, restored.End));
        }

        return points.Where(point => point?.Owner == row.Owner).MaxBy(point => point!.Time);
    }

    private BackupSnapshot? RestoredPointOf(WalStream row)
    {
        if (row.History?.Restored is not { } restored)
        {
            return null;
        }

        var point = UpTo(restored.ChainId, restored.End);
        var gap = $"its backups up to {restored.End.ToDateTimeOffset():u} are missing or damaged";
        var isWhole = point is null || (point.Replay.Before ?? point.Wal.Until) >= restored.End;
        return isWhole ? point : Blocked(row, restored.Lineage, restored.End, gap, point);
    }

    // A chain's state at a time, or else the last reachable one before it, which may be in a chain that it continues.
    private BackupSnapshot? UpTo(string chainId, Timestamp time)
    {
        List<(string ChainId, Timestamp Time)> places = [(chainId, time)];
        if (ParentOf(chainId) is { } parent)
        {
            var forks = _all.ForksOf(parent.ChainId).Append(parent);
            places.AddRange(forks.Select(fork => (fork.ChainId, fork.Until < time ? fork.Until : time)));
        }

        var points =
            from place in places
            from first in BasesOf(place.ChainId)
            where first.Wal.Until <= place.Time
            select At(first, place.ChainId, place.Time) ?? Reach(first, place.ChainId);
        return points.OfType<BackupSnapshot>().Select(Pinned).MaxBy(point => (point.Time, point.Replay.Base.Time));
    }

    private BackupSnapshot? At(string chainId, Timestamp time) => BasesOf(chainId)
        .Where(first => first.Wal.Until <= time)
        .Select(first => At(first, chainId, time))
        .LastOrDefault(point => point is not null);

    private BackupSnapshot? At(BackupSnapshot first, string chainId, Timestamp time)
    {
        if (_faults.Exists(fault => fault.BaseId == first.Id && time.CompareTo(fault.Reachable) > 0))
        {
            return null;
        }

        var needed = Math.Max(first.Wal.End, ParentOf(chainId)?.Position ?? 0);
        var enough = _all.CoverOf(first, chainId)
            .Find(part => part.Wal.ChainId == chainId && part.Wal.Until >= time && part.Wal.End >= needed);
        return enough is null ? null : PointOf(first, enough.Wal, time);
    }

    // Null if the base backup is another chain's, and its WAL does not lead to this one.
    private BackupSnapshot? Reach(BackupSnapshot first, string chainId)
    {
        if (_all.CoverOf(first, chainId) is not [.., var last])
        {
            return chainId == first.Wal.ChainId ? Alone(first) : null;
        }

        var limit = _faults.Where(fault => fault.BaseId == first.Id).Min(fault => fault.Reachable);
        if (limit is null)
        {
            return PointOf(first, last.Wal, before: null);
        }

        return limit < first.Wal.Until ? Alone(first) : PointOf(first, last.Wal, limit);
    }

    private BackupSnapshot PointOf(BackupSnapshot first, WalSpan reach, Timestamp? before)
    {
        var point = Alone(first);
        point.Id = IdOf(first, reach.ChainId, before);
        point.Mode = BackupMode.Wal;
        point.Run = "";
        point.Time = before ?? reach.Until;
        point.Wal = WithLatestImage(reach);
        point.SizeBytes += (long)(reach.End - first.Wal.End);
        point.Replay.End = reach.End;
        point.Replay.Before = before;
        point.Replay.NeedsUpload = (uploads.CoverOf(first, reach.ChainId).LastOrDefault()?.Wal.End ?? 0) < reach.End;
        return point;
    }

    // All images of a chain have one major version, and the latest is the most likely to exist still.
    private WalSpan WithLatestImage(WalSpan reach)
    {
        var latest = _all.Snapshots.Select(s => s.Wal).Where(s => s.ChainId == reach.ChainId).MaxBy(s => s.Until)!;
        var span = reach.Clone();
        span.Server.Image = latest.Server.Image;
        span.Server.ImageId = latest.Server.ImageId;
        span.Server.Programs = latest.Server.Programs;
        return span;
    }

    private BackupSnapshot? EndOf(string chainId)
    {
        var point = BasesOf(chainId)
            .Select(first => Reach(first, chainId))
            .OfType<BackupSnapshot>()
            .MaxBy(reach => (reach.Replay.Before ?? reach.Wal.Until, reach.Wal.End, reach.Replay.Base.Wal.End));
        var reachable = point is null ? null : Pinned(point);
        if (point is null && ParentOf(chainId) is { } fork)
        {
            reachable = UpTo(fork.ChainId, fork.Until);
        }

        var row = streams.Find(row => row.Owner == reachable?.Owner || row.Ranges.Any(r => r.ChainId == chainId));
        if (row is null || GapOf(row, chainId, point) is not var (gap, until))
        {
            return point;
        }

        var lineage = reachable?.Lineage ?? row.Ranges.Last(range => range.ChainId == chainId).Lineage;
        return Blocked(row, lineage, until, gap, reachable);
    }

    // What the chain is known to have had after a point, and until when.
    private (string Gap, Timestamp Until)? GapOf(WalStream row, string chainId, BackupSnapshot? point)
    {
        var chain = row.Chains.FirstOrDefault(c => c.Id == chainId && c.NodeId != LostNodeId && !c.IsAbandoned);
        var spans = _all.Snapshots.Where(s => s.Mode == BackupMode.Wal).Select(s => s.Wal).Append(chain?.Received)
            .Where(span => span?.ChainId == chainId && span.Until is not null)
            .ToList();
        var listed = row.Ranges.LastOrDefault(range => range.ChainId == chainId)?.End;
        var until = spans.Select(span => span!.Until).Append(listed).Append(point?.Time).Max()!;
        if (chain is not null && !spools.ContainsKey(chainId))
        {
            var unstored = chain.HasEnded ? TimeSpan.Zero : WalStatus.StoreInterval;
            var fate = view.Find<Node>(chain.NodeId) is null ? "has left the swarm" : "does not answer";
            var gap = $"its newest WAL is on {view.NodeName(chain.NodeId)}, which {fate}";
            return (gap, until + unstored.ToDuration());
        }

        var isWhole = point is not null
            && spans.TrueForAll(span => span!.End <= point.Wal.End)
            && (chain is not null || point.Wal.Until.CompareTo(listed) >= 0);
        return isWhole ? null : ($"its backups up to {until.ToDateTimeOffset():u} are missing or damaged", until);
    }

    private BackupSnapshot? Blocked(
        WalStream row, string lineage, Timestamp time, string gap, BackupSnapshot? reachable)
    {
        var scheduled = Scheduled.LastOrDefault(
            s => s is { IsDamaged: false, IsForeign: false } && s.Owner == row.Owner && s.Time <= time);
        if (AcceptsGaps)
        {
            reachable?.Replay.Warning = gap;
            return reachable;
        }

        var alternative = scheduled?.Time.CompareTo(reachable?.Time) > 0 ? scheduled : reachable;
        return new BackupSnapshot
        {
            Id = $"gap-{row.Owner}-{time.Seconds}",
            Time = time,
            Owner = row.Owner,
            Lineage = alternative?.Lineage ?? lineage,
            Mode = BackupMode.Wal,
            Replay = new WalReplay { Obstacle = gap, Alternative = alternative },
        };
    }
}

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

    /// <summary>The volume's scheduled backups, oldest first.</summary>
    public IReadOnlyList<BackupSnapshot> Scheduled { get; init; } = [];

    /// <summary>The node that has died with the server. A spool that was there has never been promised.</summary>
    public string LostNodeId { get; init; } = "";

    /// <summary>Missing WAL is only a warning.</summary>
    public bool AcceptsGaps { get; init; }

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

        if (_all.Bases.Find(s => s.Id.StartsWith(baseId, StringComparison.Ordinal)) is not { } first)
        {
            return [];
        }

        var point = before is { } time ? At(first, time.ToTimestamp()) : EndOf(first.Wal.ChainId);
        return point is null ? [] : [new BackupSnapshot(point) { Id = id }];
    }

    /// <summary>The end of each chain.</summary>
    public IEnumerable<BackupSnapshot> Newest()
    {
        var stored = streams.SelectMany(row => row.Ranges).Select(range => range.ChainId);
        return stored.Union(_all.Bases.Select(first => first.Wal.ChainId)).Select(EndOf).OfType<BackupSnapshot>();
    }

    /// <summary>For each stream that had begun by then, the point with exactly the earlier commits.</summary>
    public IEnumerable<BackupSnapshot> Before(Timestamp time)
    {
        foreach (var row in streams)
        {
            var earlier = _all.Bases.FindAll(first => first.Owner == row.Owner && first.Wal.Until <= time);
            if (earlier.Select(first => At(first, time)).LastOrDefault(point => point is not null) is { } exact)
            {
                yield return exact;
                continue;
            }

            var reachable = earlier.Select(first => Pinned(Reach(first))).MaxBy(point => point.Time);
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

    /// <summary>A base backup with all WAL that follows it without a gap.</summary>
    public BackupSnapshot Reach(BackupSnapshot first) =>
        _all.CoverOf(first) is [.., var last] ? PointOf(first, last.Wal, before: null) : Alone(first);

    // The same data under an ID that asks for no more.
    private static BackupSnapshot Pinned(BackupSnapshot point)
    {
        if (point.Replay.End == 0)
        {
            return point;
        }

        var pinned = point.Clone();
        pinned.Replay.Before = point.Wal.Until;
        pinned.Id = WalPointIds.Of(point.Replay.Base.Id, point.Wal.Until.ToDateTimeOffset());
        return pinned;
    }

    private BackupSnapshot? At(BackupSnapshot first, Timestamp time)
    {
        var part = _all.CoverOf(first).Find(part => part.Wal.Until >= time && part.Wal.End >= first.Wal.End);
        var uploaded = uploads.CoverOf(first).Find(part => part.Wal.Until >= time && part.Wal.End >= first.Wal.End);
        return (uploaded ?? part) is { } enough ? PointOf(first, enough.Wal, time) : null;
    }

    private BackupSnapshot PointOf(BackupSnapshot first, WalSpan reach, Timestamp? before)
    {
        var point = Alone(first);
        point.Id = WalPointIds.Of(first.Id, before?.ToDateTimeOffset());
        point.Mode = BackupMode.Wal;
        point.Run = "";
        point.Time = before ?? reach.Until;
        point.Wal = WithLatestImage(reach);
        point.SizeBytes += (long)(reach.End - first.Wal.End);
        point.Replay.End = reach.End;
        point.Replay.Before = before;
        point.Replay.NeedsUpload = (uploads.CoverOf(first).LastOrDefault()?.Wal.End ?? 0) < reach.End;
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
        var bases = _all.Bases.FindAll(first => first.Wal.ChainId == chainId);
        var point = bases.Select(Reach).MaxBy(reach => (reach.Wal.End, reach.Replay.Base.Wal.End));
        var row = streams.Find(row => row.Owner == point?.Owner || row.Ranges.Any(r => r.ChainId == chainId));
        if (row is null || GapOf(row, chainId, point) is not var (gap, until))
        {
            return point;
        }

        var lineage = point?.Lineage ?? row.Ranges.Last(range => range.ChainId == chainId).Lineage;
        return Blocked(row, lineage, until, gap, point is null ? null : Pinned(point));
    }

    // What the chain is known to have had after a point, and until when.
    private (string Gap, Timestamp Until)? GapOf(WalStream row, string chainId, BackupSnapshot? point)
    {
        var chain = row.Chains.FirstOrDefault(c => c.Id == chainId && c.NodeId != LostNodeId);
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

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// The chains and timelines that a replay passes up to its target, and the fork that its promotion makes. The WAL of
/// all chains is read as one, under the names of the base backup's timeline.
/// </summary>
internal sealed class ReplayRoute
{
    private readonly BackupSnapshot _point;
    private readonly WalLayout _layout;
    private readonly List<WalPart> _entered;
    private readonly WalFork? _unreached;
    private readonly bool _endsSegment;

    public ReplayRoute(BackupSnapshot point, ReplayTarget target)
    {
        _point = point;
        _layout = new WalLayout(Base.Server);
        _endsSegment = target.LastRecord is { EndsSegment: true };
        End = target.LastRecord?.End ?? Base.End;

        // The last commit before a time can precede a fork.
        var later = point.Replay.Parts.Where(part => part.Parent is not null).DistinctBy(part => part.ChainId).ToList();
        _entered = later.FindAll(part => part.Parent.Position < End);
        _unreached = later.Find(part => part.Parent.Position >= End)?.Parent;
    }

    /// <summary>The end of the last record to replay.</summary>
    public ulong End { get; }

    /// <summary>The timeline of that record.</summary>
    public uint Timeline => _entered.LastOrDefault()?.Timeline ?? Base.Server.Timeline;

    private WalSpan Base => _point.Replay.Base.Wal;

    /// <summary>PostgreSQL's name for a segment. A fork's segment is the later timeline's.</summary>
    public string NameOf(ulong segment) => _layout.NameOf(
        segment, _entered.FindLast(part => part.Parent.Start <= segment)?.Timeline ?? Base.Server.Timeline);

    /// <summary>The history file of <see cref="Timeline"/>; empty if that is the base backup's.</summary>
    public string History()
    {
        var history = "";
        var timeline = Base.Server.Timeline;
        foreach (var part in _entered)
        {
            if (part.Timeline != timeline)
            {
                var switchPoint = Math.Max(part.Parent.Position, part.Parent.Start);
                history += $"{timeline}\t{WalLayout.Format(switchPoint)}\trestored\n";
                timeline = part.Timeline;
            }
        }

        return history;
    }

    /// <summary>Where the promoted server continues. Its first segment begins as a copy.</summary>
    public WalFork ForkIn(ISegments wal)
    {
        var start = _endsSegment ? _layout.SegmentOf(End - 1) + _layout.SegmentBytes : _layout.SegmentOf(End);
        return new WalFork
        {
            ChainId = _entered.LastOrDefault()?.ChainId ?? Base.ChainId,
            Position = End,
            Start = start,
            Digest = _layout.DigestOf(wal, start, End),
            Until = _unreached?.Until ?? _point.Replay.Before ?? _point.Wal.Until,
            Server = new PostgresServer(_point.Wal.Server) { Timeline = Timeline + 1 },
        };
    }
}

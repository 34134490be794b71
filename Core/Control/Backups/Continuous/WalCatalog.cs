using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>What the snapshots of continuous backups can restore, and which of them have expired. Pure.</summary>
/// <param name="snapshots">The complete ones, oldest first.</param>
public sealed class WalCatalog(IEnumerable<BackupSnapshot> snapshots)
{
    private static readonly TimeSpan Window = TimeSpan.FromDays(7);

    // A trial may still be about to read an upload that a later one includes.
    private static readonly TimeSpan MinAge = TimeSpan.FromHours(1);

    /// <summary>Without those of other swarms.</summary>
    public List<BackupSnapshot> Snapshots { get; } =
        [.. snapshots.Where(snapshot => snapshot is { Wal: not null, IsForeign: false })];

    /// <summary>The intact base backups.</summary>
    public List<BackupSnapshot> Bases => Snapshots.FindAll(s => s is { Mode: BackupMode.Base, IsDamaged: false });

    /// <summary>Whether a span has more WAL than another of its chain, or is known to be complete for longer.</summary>
    public static bool IsLater(WalSpan span, WalSpan other) =>
        span.End > other.End || (span.End == other.End && span.Until?.CompareTo(other.Until) > 0);

    /// <summary>The fewest uploads with the unbroken WAL after a base backup; none unless they pass its end.</summary>
    public List<BackupSnapshot> CoverOf(BackupSnapshot first)
    {
        var parts = PartsOf(first.Wal.ChainId).ToList();
        var cover = new List<BackupSnapshot>();
        var reach = new WalSpan { End = first.Wal.Start };
        while (parts.Where(Continues).MaxBy(part => (part.Wal.End, part.Wal.Until, part.Time)) is { } next)
        {
            cover.Add(next);
            reach = next.Wal;
        }

        return reach.End >= first.Wal.End ? cover : [];

        bool Continues(BackupSnapshot part) => part.Wal.Start <= reach.End && IsLater(part.Wal, reach);
    }

    /// <summary>Whether an intact upload has all of this WAL.</summary>
    public bool Includes(WalSpan span) =>
        PartsOf(span.ChainId).Any(part => part.Wal.Start <= span.Start && part.Wal.End >= span.End);

    /// <summary>The times that can be restored, oldest first.</summary>
    /// <param name="failedIds">Base backups whose replay has failed. Earlier ones of a chain share that WAL.</param>
    public List<WalRange> Ranges(params IReadOnlyCollection<string> failedIds)
    {
        var ranges = new List<WalRange>();
        foreach (var first in Bases)
        {
            if (failedIds.Contains(first.Id))
            {
                ranges.RemoveAll(range => range.ChainId == first.Wal.ChainId);
                continue;
            }

            if (CoverOf(first) is not [.., var last])
            {
                continue;
            }

            var range = RangeOf(first, last.Wal);
            if (ranges is [.., var earlier] && earlier.ChainId == range.ChainId && earlier.End >= range.Start)
            {
                earlier.End = range.End;
                earlier.BaseId = first.Id;
            }
            else
            {
                ranges.Add(range);
            }
        }

        return ranges;
    }

    /// <summary>Whether a range lacks the base backup for a time that has not expired.</summary>
    public bool HasLost(WalRange range, DateTimeOffset now)
    {
        var start = new[] { range.Start.ToDateTimeOffset(), now - Window }.Max();
        var own = Snapshots.Where(first => first.Mode == BackupMode.Base && first.Wal.ChainId == range.ChainId);
        return start < range.End.ToDateTimeOffset() && own.All(first => first.Wal.Until.ToDateTimeOffset() > start);
    }

    /// <summary>Those that no time of the last seven days needs (BAK-95).</summary>
    /// <param name="lastBaseId">The base backup that stays however old it is; may be empty.</param>
    /// <param name="now">The time.</param>
    public List<BackupSnapshot> Expired(string lastBaseId, DateTimeOffset now)
    {
        var expired = new List<BackupSnapshot>();
        foreach (var chain in Snapshots.GroupBy(snapshot => snapshot.Wal.ChainId))
        {
            if (chain.All(snapshot => IsOld(snapshot) && snapshot.Id != lastBaseId))
            {
                expired.AddRange(chain);
                continue;
            }

            var floor = Bases.FindLast(first => first.Wal.ChainId == chain.Key && IsOld(first))?.Wal.Start ?? 0;
            expired.AddRange(chain.Where(s => s.Mode == BackupMode.Base && s.Wal.Start < floor));
            expired.AddRange(chain.Where(s => s.Mode == BackupMode.Wal && IsNeedless(s, floor)));
        }

        return expired;

        // The clock of the server's machine may be wrong.
        bool IsOld(BackupSnapshot snapshot) =>
            now - snapshot.Time.ToDateTimeOffset() > Window && now - snapshot.Wal.Until.ToDateTimeOffset() > Window;

        bool IsNeedless(BackupSnapshot part, ulong floor)
        {
            var start = Math.Max(part.Wal.Start, floor);
            var isIncluded = PartsOf(part.Wal.ChainId)
                .Any(other => other.Time > part.Time && other.Wal.Start <= start && !IsLater(part.Wal, other.Wal));
            return (isIncluded || part.Wal.End <= floor) && now - part.Time.ToDateTimeOffset() > MinAge;
        }
    }

    /// <summary>It ends before it starts while the WAL is not known to be complete after the base backup.</summary>
    internal static WalRange RangeOf(BackupSnapshot first, WalSpan reach) => new()
    {
        Start = first.Wal.Until,
        End = reach.Until,
        ChainId = first.Wal.ChainId,
        Lineage = first.Lineage,
        BaseId = first.Id,
    };

    private IEnumerable<BackupSnapshot> PartsOf(string chainId) =>
        Snapshots.Where(part => part is { Mode: BackupMode.Wal, IsDamaged: false } && part.Wal.ChainId == chainId);
}

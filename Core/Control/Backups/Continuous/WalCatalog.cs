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

    /// <summary>The forks that lead to a chain, oldest first.</summary>
    public List<WalFork> ForksOf(string chainId)
    {
        var forks = new List<WalFork>();
        while (ParentOf(chainId) is { } fork && !forks.Contains(fork))
        {
            forks.Insert(0, fork);
            chainId = fork.ChainId;
        }

        return forks;
    }

    /// <summary>A chain's intact base backups, and those that other chains had before it left them.</summary>
    public List<BackupSnapshot> BasesOf(string chainId)
    {
        var forks = ForksOf(chainId);
        return Bases.FindAll(first => first.Wal.ChainId == chainId || forks.Exists(fork => Precedes(first, fork)));
    }

    /// <summary>The fewest uploads with the unbroken WAL after a base backup; none unless they pass its end.</summary>
    public List<BackupSnapshot> CoverOf(BackupSnapshot first) => CoverOf(first, first.Wal.ChainId);

    /// <summary>The same up to the end of a chain, which may continue that of the base backup.</summary>
    public List<BackupSnapshot> CoverOf(BackupSnapshot first, string chainId)
    {
        var forks = ForksOf(chainId).SkipWhile(fork => !Precedes(first, fork)).ToList();
        if (forks.Count == 0 && chainId != first.Wal.ChainId)
        {
            return [];
        }

        var cover = new List<BackupSnapshot>();
        var start = first.Wal.Start;
        var needed = first.Wal.End;
        foreach (var fork in forks)
        {
            var parts = Follow(fork.ChainId, start);
            var count = parts.FindIndex(part => part.Wal.End >= fork.Position) + 1;

            // The continuing chain repeats everything from the fork's start, which can be all that is needed.
            if (count == 0 && fork.Start > start)
            {
                return [];
            }

            cover.AddRange(parts.Take(count));
            start = fork.Start;
            needed = fork.Position;
        }

        var own = Follow(chainId, start);
        return own is [.., var last] && last.Wal.End >= needed ? [.. cover, .. own] : [];
    }

    /// <summary>The upload that reaches furthest; null if a chain has none.</summary>
    public WalSpan? LastUploadOf(string chainId) => Snapshots
        .Where(part => part.Mode == BackupMode.Wal && part.Wal.ChainId == chainId)
        .MaxBy(part => (part.Wal.End, part.Time))?.Wal;

    /// <summary>Whether an intact upload has all of this WAL.</summary>
    public bool Includes(WalSpan span) =>
        PartsOf(span.ChainId).Any(part => part.Wal.Start <= span.Start && part.Wal.End >= span.End);

    /// <summary>The times that can be restored, oldest first.</summary>
    /// <param name="failedIds">Base backups whose replay has failed. Earlier ones of a chain share that WAL.</param>
    public List<WalRange> Ranges(params IReadOnlyCollection<string> failedIds)
    {
        var ranges = InheritedRanges().Where(range => !failedIds.Contains(range.BaseId)).ToList();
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
            if (ranges.FindLast(other => other.ChainId == range.ChainId) is { } earlier && earlier.End >= range.Start)
            {
                earlier.End = range.End;
                earlier.BaseId = first.Id;
                earlier.IsInherited = false;
            }
            else
            {
                ranges.Add(range);
            }
        }

        return [.. ranges.OrderBy(range => range.Start).ThenBy(range => range.End)];
    }

    /// <summary>Whether a range lacks the base backup for a time that has not expired.</summary>
    public bool HasLost(WalRange range, DateTimeOffset now)
    {
        var start = new[] { range.Start.ToDateTimeOffset(), now - Window }.Max();
        var chainIds = ForksOf(range.ChainId).Select(fork => fork.ChainId).Append(range.ChainId).ToList();
        var own = Snapshots.Where(first => first.Mode == BackupMode.Base && chainIds.Contains(first.Wal.ChainId));
        return start < range.End.ToDateTimeOffset() && own.All(first => first.Wal.Until.ToDateTimeOffset() > start);
    }

    /// <summary>Those that no time of the last seven days needs (BAK-95).</summary>
    /// <param name="lastBaseId">The base backup that stays however old it is; may be empty.</param>
    /// <param name="now">The time.</param>
    /// <param name="needed">The forks that stay reachable however old they are.</param>
    public List<BackupSnapshot> Expired(string lastBaseId, DateTimeOffset now, params IEnumerable<WalFork> needed)
    {
        // By chain that stays: a position that must remain reachable from a base backup.
        var kept = new Dictionary<string, ulong>();
        foreach (var snapshot in Snapshots.Where(snapshot => !IsOld(snapshot) || snapshot.Id == lastBaseId))
        {
            Keep(snapshot.Wal.ChainId, ulong.MaxValue);
        }

        foreach (var fork in needed)
        {
            Keep(fork.ChainId, fork.Position);
        }

        var expired = new List<BackupSnapshot>();
        foreach (var chain in Snapshots.GroupBy(snapshot => snapshot.Wal.ChainId))
        {
            if (!kept.ContainsKey(chain.Key))
            {
                expired.AddRange(chain);
                continue;
            }

            var floor = OldBaseOf(chain.Key)?.Wal.Start ?? 0;
            expired.AddRange(chain.Where(s => s.Mode == BackupMode.Base && s.Wal.Start < floor));
            expired.AddRange(chain.Where(s => s.Mode == BackupMode.Wal && IsNeedless(s, floor)));
        }

        return expired;

        void Keep(string chainId, ulong position)
        {
            if (kept.TryGetValue(chainId, out var known) && known <= position)
            {
                return;
            }

            kept[chainId] = position;
            if (OldBaseOf(chainId) is null && ParentOf(chainId) is { } parent)
            {
                Keep(parent.ChainId, parent.Position);
            }
        }

        BackupSnapshot? OldBaseOf(string chainId) =>
            Bases.FindLast(first => first.Wal.ChainId == chainId && first.Wal.End <= kept[chainId] && IsOld(first));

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

    /// <summary>The range that a chain has by continuing another range, before it has a base backup.</summary>
    internal static WalRange RangeAfter(WalRange parent, WalSpan reach) => new(parent)
    {
        Start = reach.Parent.Since > parent.Start ? reach.Parent.Since : parent.Start,
        End = reach.Until,
        ChainId = reach.ChainId,
        IsInherited = true,
    };

    private static bool Precedes(BackupSnapshot first, WalFork fork) =>
        first.Wal.ChainId == fork.ChainId && first.Wal.End <= fork.Position;

    private WalFork? ParentOf(string chainId) =>
        Snapshots.Find(snapshot => snapshot.Wal.ChainId == chainId && snapshot.Wal.Parent is not null)?.Wal.Parent;

    private IEnumerable<WalRange> InheritedRanges()
    {
        foreach (var id in Snapshots.Where(s => s.Wal.Parent is not null).Select(s => s.Wal.ChainId).Distinct())
        {
            if (BasesOf(id).FindLast(first => first.Wal.ChainId != id && CoverOf(first, id).Count > 0) is { } first)
            {
                var reach = CoverOf(first, id)[^1].Wal;
                yield return RangeAfter(RangeOf(first, reach), reach);
            }
        }
    }

    // A spool has no ID, and adds only what no upload has.
    private List<BackupSnapshot> Follow(string chainId, ulong start)
    {
        var parts = PartsOf(chainId).ToList();
        var cover = new List<BackupSnapshot>();
        var reach = new WalSpan { End = start };
        while (parts.Where(Continues).MaxBy(p => (p.Id.Length > 0, p.Wal.End, p.Wal.Until, p.Time)) is { } next)
        {
            cover.Add(next);
            reach = next.Wal;
        }

        return cover;

        bool Continues(BackupSnapshot part) => part.Wal.Start <= reach.End && IsLater(part.Wal, reach);
    }

    private IEnumerable<BackupSnapshot> PartsOf(string chainId) =>
        Snapshots.Where(part => part is { Mode: BackupMode.Wal, IsDamaged: false } && part.Wal.ChainId == chainId);
}

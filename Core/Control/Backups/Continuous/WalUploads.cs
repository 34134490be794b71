using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>When spools are uploaded, and what may then be deleted (BAK-95). Pure.</summary>
public static class WalUploads
{
    private const int MaxRanges = 100;
    private const int ExpiryBatch = 24;
    private const long MinCrowdedBytes = 48 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromHours(1);

    /// <summary>Whether a stream's spools are to be uploaded, and its repository read.</summary>
    public static bool IsDue(StoreView view, WalStream row, DateTimeOffset now)
    {
        var record = WalFacts.RecordOf(view, row);
        var reachable = row.Chains.Where(chain => view.IsConnected(chain.NodeId)).ToList();
        if (reachable.Count + row.Ranges.Count == 0)
        {
            return false;
        }

        var last = row.ArchivedAt?.ToDateTimeOffset();
        var hasEnded = reachable.Exists(chain => chain.HasEnded);
        var hasNews = (hasEnded && (last is null || IsSince(row.EndedAt)))
            || IsSince(record?.Health?.DamagedAt)
            || IsSince(record?.Health?.CheckedAt)
            || LastBaseIdOf(view, row) != row.ArchivedBaseId
            || WalWitness.IsAwaited(row);
        var age = (now - (last ?? row.Meta.CreatedAt?.ToDateTimeOffset() ?? now)).Duration();
        if (hasEnded || row.ArchiveError.Length > 0 || reachable.Exists(IsCrowded))
        {
            return hasNews || age >= RetryInterval;
        }

        return hasNews || age >= (reachable.Count > 0 ? Interval : IdleInterval);

        bool IsSince(Timestamp? time) => time?.ToDateTimeOffset() > last && time!.ToDateTimeOffset() <= now;
    }

    /// <summary>Empty if it has none.</summary>
    public static string LastBaseIdOf(StoreView view, WalStream row) =>
        WalFacts.RecordOf(view, row)?.LastGood?.Snapshot.Id ?? "";

    /// <summary>Whether the target has all that a spool has reported.</summary>
    public static bool IsUploaded(WalCatalog catalog, WalSpan? span) =>
        span?.Until is null || span.End == span.Start || catalog.Includes(span);

    /// <summary>From where an uploaded spool stays: from its last base backup, unless its disk is short.</summary>
    public static ulong KeptFrom(WalCatalog catalog, WalReply spool)
    {
        var first = catalog.Bases.FindLast(snapshot => snapshot.Wal.ChainId == spool.Span.ChainId);
        var isCrowded = IsCrowded(new WalChain { SpoolBytes = spool.SpoolBytes, RoomBytes = spool.RoomBytes });
        return isCrowded ? spool.Span.LastRecord : Math.Min(first?.Wal.Start ?? 0, spool.Span.LastRecord);
    }

    /// <summary>Whether a chain had a base backup, and the target can no longer restore its last upload.</summary>
    private static bool IsBroken(WalCatalog catalog, BackupSnapshot? lastBase, WalSpan uploaded)
    {
        if (lastBase?.Wal?.ChainId != uploaded.ChainId || uploaded.End < lastBase.Wal.End)
        {
            return false;
        }

        var own = catalog.Bases.Where(first => first.Wal.ChainId == uploaded.ChainId);
        return !own.Any(first => catalog.CoverOf(first).LastOrDefault()?.Wal.End >= uploaded.End);
    }

    /// <summary>The snapshots to remove now. That needs the exclusive lock, and must not disturb a restore.</summary>
    public static List<BackupSnapshot> Expired(StoreView view, WalStream row, WalCatalog catalog, DateTimeOffset now)
    {
        var isRead = view.All<VolumeRestore>()
            .Where(RestoreFacts.IsActive)
            .Any(restore => (restore.Progress?.BackupOf ?? restore.Volume) == row.Volume);
        var isWritten = BackupHealth.RecordsOf(view, row.Repository()).Exists(record => record.IsRunning)
            || BackupHealth.MayHaveUnlockedUpload(view, row.Repository(), now);
        if (isRead || isWritten)
        {
            return [];
        }

        // The target may have nothing yet of the chains that continue these forks.
        var lastBaseId = LastBaseIdOf(view, row);
        var forks = row.Chains.Where(c => catalog.LastUploadOf(c.Id) is null).Select(c => c.Received?.Parent);
        var tip = lastBaseId.Length > 0 ? row.History?.Tip : null;
        var expired = catalog.Expired(lastBaseId, now, forks.Append(tip).OfType<WalFork>());
        var isUrgent = row.OpenChain() is null || expired.Exists(s => s.Mode == BackupMode.Base || s.IsDamaged);
        return isUrgent || expired.Count >= ExpiryBatch ? expired : [];
    }

    /// <summary>Notes in a row what the target can restore after the upload of some spools.</summary>
    public static void Note(
        WalStream row, WalCatalog catalog, BackupSnapshot? lastBase, IEnumerable<WalReply> spools, DateTimeOffset now)
    {
        foreach (var spool in spools.Where(spool => spool.Span is not null))
        {
            WalChains.Note(row, spool);
            if (row.OpenChain()?.Id != spool.Span.ChainId || !IsUploaded(catalog, spool.Span))
            {
                continue;
            }

            if (IsBroken(catalog, lastBase, spool.Span))
            {
                WalChains.End(row, "the target has lost a part of its backups", now);
            }
            else if (WalWitness.ForkAt(spool.Span) is { } tip)
            {
                row.History ??= new WalHistory();
                row.History.Tip = tip;
            }
        }

        NoteLostRange(row, catalog, now);
        var failed = row.FailedBaseIds.Intersect(catalog.Snapshots.Select(snapshot => snapshot.Id)).ToList();
        row.FailedBaseIds.Clear();
        row.FailedBaseIds.AddRange(failed);

        // The latest one may pass its next verification. Until then, WalStatus hides it.
        failed.Remove(lastBase?.Id ?? "");
        row.Ranges.Clear();
        row.Ranges.AddRange(catalog.Ranges(failed).TakeLast(MaxRanges));
        row.Images.Clear();
        row.Images.AddRange(catalog.Snapshots.Select(snapshot => snapshot.Wal.Server.Image).Distinct());
    }

    private static void NoteLostRange(WalStream row, WalCatalog catalog, DateTimeOffset now)
    {
        if (row.Ranges.Where(range => catalog.HasLost(range, now)).ToList() is [var first, ..] lost)
        {
            row.LostRange = new WalRange(lost[^1]) { Start = first.Start };
            row.LostAt = now.ToTimestamp();
        }
        else if (row.LostRange?.Start is { } start && catalog.Ranges().Exists(range => range.Start.Equals(start)))
        {
            row.LostRange = null;
        }
    }

    private static bool IsCrowded(WalChain chain) => chain.SpoolBytes > Math.Max(MinCrowdedBytes, chain.RoomBytes);
}

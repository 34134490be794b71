using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using State = SwarmOrleans.Contracts.WalStream.Types.State;

namespace SwarmOrleans.Control.Backups;

/// <summary>What the store can vouch for: the ranges, and what the loss of a machine costs (BAK-96). Pure.</summary>
public static class WalStatus
{
    /// <summary>Positions are stored this often.</summary>
    public static readonly TimeSpan StoreInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxAge = StoreInterval + TimeSpan.FromSeconds(15);

    /// <summary>The times that a stream can restore now, oldest first.</summary>
    public static List<WalRange> RangesOf(StoreView view, WalStream row, DateTimeOffset now)
    {
        var ranges = Known(view, row, lostNodeId: "");
        if (IsStreaming(view, row, now))
        {
            ranges.FindLast(range => range.ChainId == row.OpenChain()!.Id)!.IsOpen = true;
        }

        return ranges.FindAll(range => range.IsOpen || range.End.Seconds > range.Start.Seconds);
    }

    /// <summary>It has a good base backup, and its receiver has recently had all of the server's WAL.</summary>
    public static bool IsStreaming(StoreView view, WalStream row, DateTimeOffset now)
    {
        if (!IsCurrent(view, row, now))
        {
            return false;
        }

        // A restore may have put the server beside the only copy of the WAL that its chain continues.
        var chain = row.OpenChain()!;
        var serverId = WalSources.TaskOf(view, row)!.NodeId;
        return Known(view, row, chain.NodeId == serverId ? "" : serverId).Exists(range => range.ChainId == chain.Id);
    }

    /// <summary>One word for a unit of base backups.</summary>
    internal static string WordOf(StoreView view, WalStream? row, DateTimeOffset now)
    {
        if (row is null || IsCurrent(view, row, now))
        {
            return row is not null && IsStreaming(view, row, now) ? "streaming" : "starting";
        }

        if (!WalSources.MayRun(view, row))
        {
            return "stopped";
        }

        return row.State == State.Lagging ? "lagging" : "interrupted";
    }

    /// <summary>Why a running server is not streaming.</summary>
    internal static string CauseOf(StoreView view, WalStream row, DateTimeOffset now)
    {
        if (WalSources.SilentNodeOf(view, row) is { } node)
        {
            return $"{view.NodeName(node.Id)} does not answer, and its server may still take commits";
        }

        var record = WalFacts.RecordOf(view, row);
        var isOfOpenChain = record?.LastGood?.Snapshot.Wal?.ChainId == row.OpenChain()?.Id;
        if (record is { VerifyError.Length: > 0 } && (record.VerifiedAt is not null || isOfOpenChain))
        {
            return "its base backup and WAL have failed their verification";
        }

        if (IsCurrent(view, row, now))
        {
            return row.EndReason.Length > 0
                ? $"it needs a new base backup, because {row.EndReason}"
                : "it has no base backup yet";
        }

        return row switch
        {
            { State: State.Lagging } => "its receiver lags behind",
            { Error.Length: > 0 } => row.Error,
            _ => "its receiver is not connected",
        };
    }

    /// <summary>What the target has lost within the last day; null if nothing.</summary>
    internal static string? LossOf(WalStream row, DateTimeOffset now) =>
        row.LostRange is { } lost && now - row.LostAt.ToDateTimeOffset() < TimeSpan.FromDays(1)
            ? $"the target has lost continuous backups that began at {lost.Start.ToDateTimeOffset():u}"
            : null;

    /// <summary>The newest point of the present history that is certain to outlive a node; null for none.</summary>
    internal static BackupSnapshot? NewestWithout(StoreView view, WalStream row, string nodeId)
    {
        var known = Known(view, row, nodeId);
        var restored = RestoredPartOf(row, known);
        var present = known.Where(range => !row.HasDiscarded(range.ChainId)).Prepend(restored).OfType<WalRange>();
        if (present.OrderBy(range => range.End).LastOrDefault() is not { } range)
        {
            return null;
        }

        var chain = row.Chains.FirstOrDefault(chain => chain.Id == range.ChainId);
        var lacksSpool = chain is not null && chain.NodeId != nodeId && !HasSpool(view, chain);
        var before = lacksSpool || ReferenceEquals(range, restored) ? range.End : null;
        return new BackupSnapshot
        {
            Id = WalPointIds.Of(range.IsInherited ? range.ChainId : range.BaseId, before?.ToDateTimeOffset()),
            Time = range.End,
            Owner = row.Owner,
            Lineage = range.Lineage,
            Mode = BackupMode.Wal,
            SizeBytes = WalFacts.RecordOf(view, row)?.LastGood?.Snapshot.SizeBytes ?? row.Server?.SegmentBytes ?? 0,
            Wal = new WalSpan { ChainId = range.ChainId, Server = row.Server ?? new PostgresServer() },
            Replay = new WalReplay { End = ulong.MaxValue, Before = before },
        };
    }

    // As much of what the last restore has replayed as the ranges still have.
    private static WalRange? RestoredPartOf(WalStream row, List<WalRange> ranges)
    {
        if (row.History?.Restored is not { } restored)
        {
            return null;
        }

        var own = ranges.FindLast(range => range.ChainId == restored.ChainId && range.Start <= restored.End);
        return own is null ? null : new WalRange(restored) { End = own.End < restored.End ? own.End : restored.End };
    }

    // The range that a spool's chain continues, if the spool still begins at that fork.
    private static WalRange? ParentOf(WalSpan span, List<WalRange> ranges)
    {
        if (span.Parent is not { } fork || span.Start > fork.Start)
        {
            return null;
        }

        return ranges.Find(r => r.ChainId == fork.ChainId && r.Start <= fork.Until && fork.Until <= r.End);
    }

    private static bool IsCurrent(StoreView view, WalStream row, DateTimeOffset now) =>
        row.State == State.Current
        && row.OpenChain() is { } chain
        && view.IsConnected(chain.NodeId)
        && WalSources.TaskOf(view, row) is not null
        && (now - row.CheckedAt.ToDateTimeOffset()).Duration() < MaxAge;

    private static bool HasSpool(StoreView view, WalChain chain) =>
        chain.SpoolBytes > 0 && view.IsConnected(chain.NodeId);

    // The target's ranges, extended by the spools that can be reached.
    private static List<WalRange> Known(StoreView view, WalStream row, string lostNodeId)
    {
        var record = WalFacts.RecordOf(view, row);
        var lastBase = record?.LastGood?.Snapshot;
        var ranges = row.Ranges.Select(range => range.Clone()).ToList();
        var spools = row.Chains.Where(c => !c.IsAbandoned && c.NodeId != lostNodeId && HasSpool(view, c));
        foreach (var span in spools.Select(chain => chain.Received).Where(span => span?.Until is not null))
        {
            var own = ranges.FindLast(range => range.ChainId == span.ChainId);
            if (own is not null && own.End < span.Until)
            {
                own.End = span.Until;
            }
            else if (own is null && ParentOf(span, ranges) is { } parent)
            {
                ranges.Add(WalCatalog.RangeAfter(parent, span));
            }
            else if (own is null && lastBase?.Wal?.ChainId == span.ChainId)
            {
                ranges.Add(WalCatalog.RangeOf(lastBase, span));
            }
        }

        ranges.RemoveAll(range => row.FailedBaseIds.Contains(range.BaseId));
        if (record is { VerifyError.Length: > 0 })
        {
            // A failed replay puts the chain's WAL in doubt. Damage that a check has found concerns only that backup.
            var hasFailedReplay = record.VerifiedAt is not null;
            ranges.RemoveAll(r => hasFailedReplay ? r.ChainId == lastBase?.Wal?.ChainId : r.BaseId == lastBase?.Id);
        }

        return ranges;
    }

    /// <summary>What a listing says beside the ranges.</summary>
    internal static IEnumerable<string> NotesOf(StoreView view, WalStream row, BackupUnit unit, DateTimeOffset now)
    {
        var record = WalFacts.RecordOf(view, row);
        if (IsStreaming(view, row, now))
        {
            var chain = row.OpenChain()!;
            var place = chain.NodeId == unit.NodeId ? "its own node" : view.NodeName(chain.NodeId);
            var uploaded = row.Ranges.LastOrDefault(range => range.ChainId == chain.Id)?.End.ToDateTimeOffset();
            var sequel = uploaded is null ? "" : $", and the target has it up to {uploaded:u}";
            yield return $"its WAL goes to {place}{sequel}";
        }
        else if (record is not null && WalSources.MayRun(view, row))
        {
            yield return $"not streaming: {CauseOf(view, row, now)}";
        }

        if (row.ArchiveError.Length > 0)
        {
            yield return $"its WAL is not uploaded: {row.ArchiveError}";
        }

        if (record is null && row.KeepsWal)
        {
            yield return $"wal_keep_size is not put back yet{(row.Error.Length > 0 ? $": {row.Error}" : "")}";
        }

        if (record is null)
        {
            yield break;
        }

        string?[] warnings =
            [row.Warning, LossOf(row, now), .. ReplayRules.OmissionsOf(row.Server, record.LastGood?.Snapshot)];
        foreach (var warning in warnings.Where(warning => warning?.Length > 0))
        {
            yield return $"warning: {warning}";
        }
    }
}

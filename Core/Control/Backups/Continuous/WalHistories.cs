using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a successful restore does to the stream of its volume (BAK-100). Pure.</summary>
internal static class WalHistories
{
    private const int MaxDiscarded = 100;

    /// <summary>The stream of the server whose data a restore replaces; null if there is none.</summary>
    public static WalStream? StreamOf(StoreView view, VolumeRestore restore)
    {
        var keepsContent = restore.Progress is { Source: Source.None, UndoesId.Length: 0 };
        return keepsContent ? null : view.All<WalStream>().FirstOrDefault(r => restore.ClaimIds.Contains(r.ClaimId));
    }

    /// <summary>Ends the open chain, and notes what the next one continues. It changes both rows.</summary>
    public static void Switch(StoreView view, WalStream row, VolumeRestore restore, DateTimeOffset now)
    {
        var chainIds = row.Ranges.Select(range => range.ChainId)
            .Concat(row.Chains.Select(chain => chain.Id))
            .Append(WalFacts.RecordOf(view, row)?.LastGood?.Snapshot.Wal?.ChainId)
            .Append(restore.Snapshot?.Wal?.ChainId)
            .OfType<string>()
            .Distinct()
            .ToList();
        restore.Progress.FormerHistory = row.History ?? new WalHistory();
        restore.Progress.FormerChainIds.AddRange(chainIds);
        row.History = HistoryAfter(view, row, restore, chainIds);
        row.History.RestoredAt = now.ToTimestamp();
        row.History.Tip?.Since = now.ToTimestamp();

        var receiverId = row.OpenChain()?.NodeId ?? restore.TargetNodeId;
        var origin = restore.Snapshot is null ? "" : $" from backup {BackupNames.ShortId(restore.Snapshot)}";
        WalChains.HandOver(row, $"the volume was restored{origin}", now);

        // That node has proven itself for this image, and trying it again would leave the first commits waiting.
        if (row.History.Tip is not null && receiverId != restore.TargetNodeId && view.IsConnected(receiverId))
        {
            WalChains.Assign(view, row, receiverId, restore.Id, now);
        }
    }

    private static WalHistory HistoryAfter(StoreView view, WalStream row, VolumeRestore restore, List<string> chainIds)
    {
        var progress = restore.Progress;
        if (progress.Source == Source.Upgrade)
        {
            // An upgrade keeps the rows, so it discards nothing.
            return new WalHistory(progress.FormerHistory) { Tip = null };
        }

        if (progress.UndoesId.Length > 0)
        {
            // An earlier release has not noted what it replaced.
            if (view.Find<VolumeRestore>(progress.UndoesId)?.Progress is not { FormerHistory: { } former } undone)
            {
                return new WalHistory();
            }

            return Discarding(former, chainIds.Except(undone.FormerChainIds));
        }

        var history = new WalHistory { DiscardedChainIds = { progress.FormerHistory.DiscardedChainIds } };
        var isOwn = progress.BackupOf == row.Volume && restore.Snapshot?.Owner == row.Owner;
        if (isOwn && restore.Snapshot is { Replay: { } replay } point)
        {
            history.Tip = progress.Fork?.Clone();
            history.Restored = WalCatalog.RangeOf(replay.Base, point.Wal);
            history.Restored.ChainId = point.Wal.ChainId;
            history.Restored.End = replay.Before ?? point.Wal.Until;
        }

        return Discarding(history, chainIds);
    }

    private static WalHistory Discarding(WalHistory history, IEnumerable<string> chainIds)
    {
        var next = history.Clone();
        next.DiscardedChainIds.Clear();
        next.DiscardedChainIds.AddRange(history.DiscardedChainIds.Union(chainIds).TakeLast(MaxDiscarded));
        return next;
    }
}

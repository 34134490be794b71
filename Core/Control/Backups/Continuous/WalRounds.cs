using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// How much of the target a round of uploads reads (BAK-106). A routine round lists its repository once, before the
/// upload. It deletes nothing, so it can take the receiver's word until the next round finds that upload. Pure.
/// </summary>
public static class WalRounds
{
    /// <summary>Whether the target is as the last round has left it, and nothing there is to be deleted.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="row">The stream.</param>
    /// <param name="witness">The target at the start of the round.</param>
    /// <param name="series">The series of all swarms that have written to the stream's repository.</param>
    /// <param name="now">The time.</param>
    public static bool IsRoutine(
        StoreView view, WalStream row, WalCatalog witness, IEnumerable<long> series, DateTimeOffset now)
    {
        var hasSuccessor = BackupHealth.Of(view, BackupNames.State).SuccessorSeries > 0
            || series.Any(other => other > BackupHealth.OwnSeries(view));
        if (hasSuccessor || row.ArchiveError.Length > 0 || WalWitness.IsAwaited(row))
        {
            return false;
        }

        if (row.OpenChain() is not { } chain || row.History?.Tip is not { } tip || tip.ChainId != chain.Id)
        {
            return false;
        }

        var hasLastUpload = witness.LastUploadOf(chain.Id) is { } last
            && last.End == tip.Position
            && last.Until.Equals(tip.Until);
        return hasLastUpload && WalUploads.Expired(view, row, witness, now).Count == 0;
    }

    /// <summary>The target after a routine round's upload; null if it must be read to shrink the spool.</summary>
    public static WalCatalog? After(WalCatalog witness, WalChain chain, WalReply spool)
    {
        if (chain.HasEnded || spool.Span?.Until is null || TrimOf(witness, spool) is not null)
        {
            return null;
        }

        var upload = new BackupSnapshot { Mode = BackupMode.Wal, Time = spool.Span.Until, Wal = spool.Span };
        return new WalCatalog([.. witness.Snapshots, upload]);
    }

    /// <summary>The position from which an uploaded spool stays; null if that frees no segment.</summary>
    public static ulong? TrimOf(WalCatalog catalog, WalReply spool)
    {
        if (spool.Span?.Until is null)
        {
            return null;
        }

        var position = WalUploads.KeptFrom(catalog, spool);
        return position >= spool.Span.Start + spool.Span.Server.SegmentBytes ? position : null;
    }
}

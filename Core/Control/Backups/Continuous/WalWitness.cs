using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Compares a chain with the target (BAK-102). A machine's snapshot takes the cluster state, the spool and the server
/// back together, so only the target remembers what came after it. Pure.
/// </summary>
public static class WalWitness
{
    private const string Reason = "the target has other WAL of it, as after a rollback to a machine's snapshot";

    /// <summary>The end of an upload as a fork; null if an earlier release has made it.</summary>
    public static WalFork? ForkAt(WalSpan? upload)
    {
        if (upload is not { Digest.IsEmpty: false })
        {
            return null;
        }

        var last = Math.Max(upload.LastRecord, upload.Start);
        return new WalFork
        {
            ChainId = upload.ChainId,
            Position = upload.End,
            Start = last - (last % upload.Server.SegmentBytes),
            Digest = upload.Digest,
            Until = upload.Until,
            Since = new[] { upload.Until, upload.Parent?.Since }.Max(),
            Server = upload.Server,
        };
    }

    /// <summary>Names the open chain and the run of its server; empty until that has sent WAL.</summary>
    public static string RunOf(WalStream row) =>
        row.OpenChain()?.Received is { Until: not null } span ? $"{span.ChainId}/{span.Server.StartTime}" : "";

    /// <summary>Whether the open chain has not been compared with the target since its server has started.</summary>
    public static bool IsAwaited(WalStream row) => RunOf(row) is { Length: > 0 } run && run != row.ArchivedRun;

    /// <summary>Ends a chain that the target knows further, or with other bytes.</summary>
    /// <param name="row">The chain's stream.</param>
    /// <param name="catalog">The target, as it was read before the spool.</param>
    /// <param name="spool">The reply to an INSPECT with the fork at the chain's last upload.</param>
    /// <param name="lastBase">The latest base backup that the cluster state knows.</param>
    /// <param name="now">The time.</param>
    public static void Judge(
        WalStream row, WalCatalog catalog, WalReply spool, BackupSnapshot? lastBase, DateTimeOffset now)
    {
        if (spool.Span is not { } span || row.Chains.FirstOrDefault(c => c.Id == span.ChainId) is not { } chain)
        {
            return;
        }

        var uploaded = catalog.LastUploadOf(chain.Id)?.End ?? 0;
        chain.IsAbandoned |= spool.HasOtherBytes || uploaded > span.End;
        if (!chain.HasEnded && (chain.IsAbandoned || catalog.Bases.Exists(IsUnaccounted)))
        {
            // The tip is as old as the rest of the cluster state, but the database had other commits until now.
            WalChains.HandOver(row, Reason, now);
            row.History?.Tip?.Since = now.ToTimestamp();
        }

        // No upload shows that this run of the server has the WAL of that base backup.
        bool IsUnaccounted(BackupSnapshot first) => first.Wal.ChainId == chain.Id
            && first.Time.CompareTo(lastBase?.Time) > 0
            && first.Wal.End > uploaded
            && first.Wal.Server.StartTime != span.Server.StartTime;
    }
}

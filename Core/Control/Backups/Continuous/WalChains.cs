using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using State = SwarmOrleans.Contracts.WalStream.Types.State;

namespace SwarmOrleans.Control.Backups;

/// <summary>When a chain begins and ends (BAK-92). It changes rows that are about to be stored. Pure.</summary>
public static class WalChains
{
    /// <summary>The one break that says nothing against the server's WAL.</summary>
    public const string LostSpool = "its spool was lost";

    /// <summary>Why a server cannot continue a chain; null if it may, once its bytes have been compared.</summary>
    /// <param name="chain">As it is stored.</param>
    /// <param name="spool">The reply to its FENCE.</param>
    /// <param name="described">The server, after that.</param>
    /// <param name="lastBase">That of the latest base backup, if there is one.</param>
    public static string? BreakOf(WalChain chain, WalReply spool, WalReply described, WalSpan? lastBase)
    {
        if (spool.IsOutdated)
        {
            return "the cluster state is older than the spool";
        }

        if (spool.Seal.Length > 0)
        {
            return spool.Seal;
        }

        if ((spool.Span?.End ?? 0) < chain.Received?.End)
        {
            return LostSpool;
        }

        if (spool.Span is not { Server: var former } span)
        {
            return null;
        }

        var server = described.Server;
        if (DifferenceOf(former, server) is { } difference)
        {
            return difference;
        }

        if (described.Position < span.End)
        {
            return "the server's data was rolled back";
        }

        // The comparison would miss a rollback to between the spool's end and that of the base backup.
        var isBaseAhead = lastBase?.ChainId == chain.Id && lastBase.End > span.End;
        var isParentAhead = span.Parent is { Digest.IsEmpty: true } parent && parent.Position > span.End;
        var baseServer = isParentAhead ? former : lastBase?.Server;
        if ((isBaseAhead || isParentAhead) && baseServer!.StartTime != server.StartTime)
        {
            return "the server has restarted before the WAL of its base backup was received";
        }

        var needed = span.LastRecord > 0 ? span.LastRecord : span.Start;
        return described.OldestPosition > needed ? "the server has removed WAL before it was received" : null;
    }

    /// <summary>What a new spool on a node continues, if its bytes agree; null for nothing (BAK-100).</summary>
    public static WalFork? ParentOf(WalStream row, WalReply described)
    {
        if (row.History?.Tip is not { } tip)
        {
            return null;
        }

        var hasWal = described.OldestPosition <= tip.Start && described.Position >= tip.Position;
        var isProvable = !tip.Digest.IsEmpty || tip.Server.StartTime == described.Server.StartTime;
        var isSame = isProvable && DifferenceOf(tip.Server, described.Server) is null;
        return hasWal && isSame ? new WalFork(tip) { Server = null } : null;
    }

    /// <summary>
    /// Lets the next chain continue the base backup of an open chain, until an upload has passed it. No digest
    /// exists of its WAL, so only the run of the server that has made it can do that.
    /// </summary>
    public static void NoteBase(WalStream row, WalSpan? first)
    {
        if (first?.Until is null || first.ChainId != row.OpenChain()?.Id)
        {
            return;
        }

        // An upload from before the chain's first base backup leads nowhere.
        if (row.History?.Tip is { } tip)
        {
            var precedesBase = tip.ChainId == first.ChainId && tip.Position < first.End;
            if (!precedesBase || row.Ranges.Any(range => range.ChainId == first.ChainId))
            {
                return;
            }
        }

        row.History ??= new WalHistory();
        row.History.Tip = new WalFork
        {
            ChainId = first.ChainId,
            Position = first.End,
            Start = first.Start - (first.Start % first.Server.SegmentBytes),
            Until = first.Until,
            Since = first.Until,
            Server = first.Server,
        };
    }

    /// <summary>Makes a node the receiver. On another node, that is a new chain.</summary>
    public static void Assign(StoreView view, WalStream row, string nodeId, string id, DateTimeOffset now)
    {
        if (row.OpenChain()?.NodeId != nodeId)
        {
            HandOver(row, $"the receiver has moved to {view.NodeName(nodeId)}", now);
            var chain = new WalChain { Id = id, NodeId = nodeId, Version = view.Version };
            chain.CreatedAt = now.ToTimestamp();
            row.Chains.Add(chain);
        }
    }

    /// <summary>Ends the open chain, if there is one, so that the next one cannot continue it.</summary>
    public static void End(WalStream row, string reason, DateTimeOffset now)
    {
        if (row.OpenChain() is not null)
        {
            row.History?.Tip = null;
            HandOver(row, reason, now);
        }
    }

    /// <summary>Ends the open chain, if there is one. The next one may continue it from its last upload.</summary>
    public static void HandOver(WalStream row, string reason, DateTimeOffset now)
    {
        if (row.OpenChain() is { } chain)
        {
            chain.HasEnded = true;
            row.State = State.Disconnected;
            row.EndReason = reason;
            row.EndedAt = now.ToTimestamp();
        }
    }

    /// <summary>Notes what a spool has. A confirmed position never falls.</summary>
    public static void Note(WalStream row, WalReply? spool)
    {
        if (spool?.Span is not { } span || row.Chains.FirstOrDefault(c => c.Id == span.ChainId) is not { } chain)
        {
            return;
        }

        chain.SpoolBytes = spool.SpoolBytes;
        chain.RoomBytes = spool.RoomBytes;
        if (chain.Received is null || !WalCatalog.IsLater(chain.Received, span))
        {
            chain.Received = span;
        }
    }

    /// <summary>Notes that a node has no such spool. Its position stays, and tells a restore what is missing.</summary>
    public static void NoteLoss(WalStream row, string chainId) =>
        row.Chains.FirstOrDefault(chain => chain.Id == chainId)?.SpoolBytes = 0;

    /// <summary>Notes how a running server's stream stands.</summary>
    public static void Enter(WalStream row, State state, DateTimeOffset now)
    {
        row.State = state;
        row.BehindSince = state == State.Current ? null : row.BehindSince ?? now.ToTimestamp();
        if (state != State.Disconnected)
        {
            row.CheckedAt = now.ToTimestamp();
            row.Error = "";
        }
    }

    /// <summary>Adds to a transaction that the present target takes no more WAL.</summary>
    internal static void Abandon(StoreTransaction transaction, StoreView view)
    {
        foreach (var stored in view.All<WalStream>())
        {
            var row = new WalStream(stored) { State = State.Disconnected, ArchivedAt = null, ArchiveError = "" };
            row.LostRange = null;
            row.History = null;
            row.Ranges.Clear();
            row.Images.Clear();
            foreach (var chain in row.Chains)
            {
                chain.HasEnded = true;
                chain.IsAbandoned = true;
            }

            transaction.Update(row);
        }
    }

    private static string? DifferenceOf(PostgresServer former, PostgresServer server)
    {
        var isSameCluster = server.SystemId == former.SystemId && server.Major == former.Major
            && server.SegmentBytes == former.SegmentBytes && server.DataPath == former.DataPath;
        if (!isSameCluster || server.Timeline != former.Timeline)
        {
            return "the server has another data directory or timeline";
        }

        var runsAlike = server.Owner == former.Owner && server.Architecture == former.Architecture;
        return runsAlike ? null : "the server runs as another user, or on another architecture";
    }
}

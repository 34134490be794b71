using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Reads the spools and the target for a restore or a trial.</summary>
internal sealed class WalRestores(
    ISwarmStore store, TargetRepositories repositories, WalArchive archive, IWalAgents agents, TimeProvider time)
{
    private const int MaxPolls = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The continuous backups under a name; null if it has none, or the wish needs none.</summary>
    public async Task<WalContents?> ReadForAsync(
        VolumeRestore row, BackupCatalog catalog, RestoreWish wish, CancellationToken cancellationToken)
    {
        var view = store.Current;
        var streams = ReplayRules.StreamsOf(view, catalog.Volume);
        if (streams.Count == 0 || !wish.NeedsWal(view, row, catalog.Scheduled))
        {
            return null;
        }

        // The old server may return at any time, and must not add to what has been shown as the end (BAK-94).
        var seals = !wish.Request.DryRun && row.Progress?.IsSourceLost == true
            && (wish.WantsLastCommit(view, row) || wish.Ids.Any(WalPoints.IsEnd));
        var spools = await ReadSpoolsAsync(streams, seals ? [.. row.ClaimIds] : [], wish.Before, cancellationToken);
        return new WalContents(await ReadAsync(catalog.Volume, cancellationToken), spools);
    }

    /// <summary>A stream's base backup with all WAL after it, ready for a node.</summary>
    public async Task<BackupSnapshot> ReachAsync(
        WalStream stream, BackupSnapshot first, CancellationToken cancellationToken)
    {
        var spools = await ReadSpoolsAsync([stream], [], first.Wal.Until, cancellationToken);
        var uploads = await ReadAsync(stream.Volume, cancellationToken);
        var point = new WalPoints(store.Current, [stream], uploads, spools).Reach(first);
        return await CompleteAsync(stream.Volume, point, cancellationToken);
    }

    /// <summary>Gives a point the snapshots with its WAL. What only the spool has is uploaded first.</summary>
    public async Task<BackupSnapshot> CompleteAsync(
        string volume, BackupSnapshot point, CancellationToken cancellationToken)
    {
        if (point.Replay is not { End: > 0 } replay)
        {
            return point;
        }

        var view = store.Current;
        foreach (var stream in replay.NeedsUpload ? ReplayRules.StreamsOf(view, volume) : [])
        {
            await repositories.Turns.RunAsync(stream.Repository(), () => UploadAsync(stream), cancellationToken);
        }

        var cover = (await ReadAsync(volume, cancellationToken)).CoverOf(replay.Base);
        var count = cover.FindIndex(part => part.Wal.End >= replay.End) + 1;
        if (count == 0)
        {
            throw UseCaseException.Precondition(
                "the target lacks a part of its WAL; repeat the command to see the last reachable point");
        }

        var complete = point.Clone();
        complete.Replay.WalIds.AddRange(cover.Take(count).Select(part => part.Id));
        return complete;

        async Task UploadAsync(WalStream stream)
        {
            if (stream.Chains.FirstOrDefault(chain => chain.Id == point.Wal.ChainId) is { } chain)
            {
                await archive.UploadAsync(BackupWrites.TargetIn(view), stream, chain, cancellationToken);
            }
        }
    }

    private async Task<WalCatalog> ReadAsync(string volume, CancellationToken cancellationToken)
    {
        var name = BackupNames.RepositoryOf(volume, BackupMode.Wal);
        var target = BackupWrites.TargetIn(store.Current);
        return new WalCatalog(await repositories.ListAsync(target, name, cancellationToken));
    }

    // They are read before the target, because WAL leaves a spool only after it has reached the target.
    private async Task<Dictionary<string, WalReply>> ReadSpoolsAsync(
        List<WalStream> streams, List<string> sealedClaims, Timestamp? awaited, CancellationToken cancellationToken)
    {
        var spools = new Dictionary<string, WalReply>();
        foreach (var stream in streams)
        {
            var verb = sealedClaims.Contains(stream.ClaimId) ? Verb.Seal : Verb.Inspect;
            foreach (var chain in stream.Chains.Where(c => !c.IsAbandoned && store.Current.IsConnected(c.NodeId)))
            {
                var grows = !chain.HasEnded && stream.State != WalStream.Types.State.Disconnected;
                try
                {
                    spools[chain.Id] = await AskAsync(chain, verb, grows ? awaited : null, cancellationToken);
                }
                catch (NodeStreamException)
                {
                    // A point that needs it gets an obstacle.
                }
            }
        }

        return spools;
    }

    // The last seconds of an idle server are confirmed only by the next probe.
    private async Task<WalReply> AskAsync(
        WalChain chain, Verb verb, Timestamp? awaited, CancellationToken cancellationToken)
    {
        var command = WalCommands.Spool(store.Current, chain, verb);
        var spool = await agents.RunAsync(chain.NodeId, command, cancellationToken);
        for (var poll = 0; poll < MaxPolls && awaited?.CompareTo(spool.Span?.Until) > 0; poll++)
        {
            await time.DelayAsync(PollInterval, cancellationToken);
            spool = await agents.RunAsync(chain.NodeId, command, cancellationToken);
        }

        return spool;
    }
}

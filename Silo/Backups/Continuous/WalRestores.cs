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
        StoreView view, VolumeRestore row, BackupCatalog catalog, RestoreWish wish, CancellationToken cancellationToken)
    {
        var streams = ReplayRules.StreamsOf(view, catalog.Volume);
        if (streams.Count == 0 || !wish.NeedsWal(view, row, catalog.Scheduled))
        {
            return null;
        }

        // The old server may return at any time, and must not add to what has been shown as the end (BAK-94).
        var seals = !wish.Request.DryRun && row is { Progress.IsSourceLost: true, IsRecovery: false }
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

    /// <summary>Gives a point the snapshots with its WAL. What only a spool has is uploaded first.</summary>
    public async Task<BackupSnapshot> CompleteAsync(
        string volume, BackupSnapshot point, CancellationToken cancellationToken)
    {
        if (point.Replay is not { End: > 0 })
        {
            return point;
        }

        var parts = await FindPartsAsync(volume, point, point.Replay.NeedsUpload, cancellationToken);
        var spooled = parts.Where(part => part.SnapshotId.Length == 0).Select(part => part.ChainId).ToList();
        if (spooled.Count == 0)
        {
            return With(point, parts);
        }

        var target = BackupWrites.TargetIn(store.Current);
        foreach (var stream in ReplayRules.StreamsOf(store.Current, volume))
        {
            foreach (var chain in stream.Chains.Where(chain => spooled.Contains(chain.Id)))
            {
                await repositories.Turns.RunAsync(
                    stream.Repository(),
                    () => archive.UploadAsync(target, stream, chain, cancellationToken),
                    cancellationToken);
            }
        }

        return With(point, await FindPartsAsync(volume, point, readsSpools: false, cancellationToken));
    }

    /// <summary>The same for a restore, whose node reads the spools themselves (BAK-104).</summary>
    public async Task<BackupSnapshot> CompleteForRestoreAsync(
        string volume, BackupSnapshot point, CancellationToken cancellationToken)
    {
        if (point.Replay is not { End: > 0 })
        {
            return point;
        }

        return With(point, await FindPartsAsync(volume, point, point.Replay.NeedsUpload, cancellationToken));
    }

    /// <summary>A point whose base backup cannot be read, with the one before it; null if there is none.</summary>
    public async Task<BackupSnapshot?> FromEarlierBaseAsync(
        string volume, BackupSnapshot point, CancellationToken cancellationToken)
    {
        if (point.Replay is not { End: > 0 })
        {
            return null;
        }

        var streams = ReplayRules.StreamsOf(store.Current, volume);
        var spools = await ReadSpoolsAsync(streams, [], awaited: null, cancellationToken);
        var uploads = await ReadAsync(volume, cancellationToken);
        return new WalPoints(store.Current, streams, uploads, spools).FromEarlierBase(point);
    }

    private static BackupSnapshot With(BackupSnapshot point, List<WalPart> parts)
    {
        var complete = point.Clone();
        complete.Replay.Parts.AddRange(parts);
        complete.Replay.WalIds.AddRange(parts.Select(part => part.SnapshotId).Where(id => id.Length > 0));
        return complete;
    }

    private async Task<List<WalPart>> FindPartsAsync(
        string volume, BackupSnapshot point, bool readsSpools, CancellationToken cancellationToken)
    {
        var streams = ReplayRules.StreamsOf(store.Current, volume);
        var spools = await ReadSpoolsAsync(readsSpools ? streams : [], [], awaited: null, cancellationToken);
        var uploads = await ReadAsync(volume, cancellationToken);
        var parts = new WalPoints(store.Current, streams, uploads, spools).PartsOf(point);
        if (parts.Count > 0)
        {
            return parts;
        }

        const string Remedy = "repeat the command to see the last reachable point";
        var silent = streams.SelectMany(row => row.Chains).LastOrDefault(chain => !spools.ContainsKey(chain.Id));
        if (readsSpools && silent is not null)
        {
            var node = store.Current.NodeName(silent.NodeId);
            throw new NodeStreamException($"its receiver {node} does not answer; {Remedy}", isTransient: true);
        }

        throw UseCaseException.Precondition($"the target lacks a part of its WAL; {Remedy}");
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

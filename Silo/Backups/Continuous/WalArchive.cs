using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Has spools uploaded, and deletes from them and from the target what is no longer needed (BAK-95).</summary>
internal sealed class WalArchive(
    ISwarmStore store, TargetRepositories repositories, SeriesGuard series, IWalAgents agents, TimeProvider time)
{
    /// <summary>One round for a stream. Its end is stored, with its errors.</summary>
    public async Task RunAsync(WalRow row, CancellationToken cancellationToken)
    {
        var began = time.GetUtcNow();
        var baseId = WalUploads.LastBaseIdOf(row.View, row.Value);
        var run = WalWitness.RunOf(row.Value);
        var errors = new List<string>();
        await NotingAsync(errors, "", async () =>
        {
            foreach (var chain in ReachableOf(row).Where(chain => chain.IsAbandoned))
            {
                await DropAsync(row, chain, cancellationToken);
            }

            if (row.View.Find<BackupTarget>(BackupTarget.RowId) is { } target)
            {
                await repositories.Turns.RunAsync(
                    row.Value.Repository(),
                    () => ArchiveAsync(row, target, errors, cancellationToken),
                    cancellationToken);
            }
        });
        await row.ChangeAsync(End, cancellationToken);

        void End(WalStream next)
        {
            next.ArchivedAt = began.ToTimestamp();
            next.ArchivedBaseId = baseId;
            next.ArchivedRun = run;
            next.ArchiveError = string.Join("; ", errors.Distinct());
        }
    }

    public async Task<WalReply> UploadAsync(
        BackupTarget target, WalStream stream, WalChain chain, CancellationToken cancellationToken)
    {
        var command = WalCommands.Spool(store.Current, chain, Verb.Upload);
        await AddAccessAsync(command, target, stream, cancellationToken);
        var spool = await agents.RunAsync(chain.NodeId, command, cancellationToken);
        repositories.OpenCached(target, stream.Repository()).AddToCache(spool.SnapshotFile.Memory);
        return spool;
    }

    public async Task AddAccessAsync(
        WalCommand command, BackupTarget target, WalStream stream, CancellationToken cancellationToken)
    {
        command.Access = target.Access;
        command.Item = new BackupItem
        {
            Volume = stream.Volume,
            Password = await repositories.PasswordAsync(target, stream.Repository(), cancellationToken),
            Snapshot = new BackupSnapshot
            {
                Time = time.GetUtcNow().ToTimestamp(),
                Owner = stream.Owner,
                Mode = BackupMode.Wal,
                Series = BackupHealth.OwnSeries(store.Current),
            },
        };
    }

    private static WalCatalog CatalogOf(WalStream stream, SnapshotList list) =>
        new(list.Complete.Where(snapshot => snapshot.Owner == stream.Owner));

    private static List<WalChain> ReachableOf(WalRow row) =>
        [.. row.Value.Chains.Where(chain => row.View.IsConnected(chain.NodeId))];

    private static async Task NotingAsync(List<string> errors, string prefix, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            errors.Add(prefix + e.Message);
        }
    }

    private async Task ArchiveAsync(
        WalRow row, BackupTarget target, List<string> errors, CancellationToken cancellationToken)
    {
        var stream = row.Value;
        var lastBase = WalFacts.RecordOf(row.View, stream)?.LastGood?.Snapshot;
        var uploads = new List<(WalChain Chain, WalReply Spool)>();
        var list = await repositories.ReadCachedAsync(target, stream.Repository(), cancellationToken);
        var witness = CatalogOf(stream, list);
        var isRoutine = WalRounds.IsRoutine(row.View, stream, witness, list.Series, time.GetUtcNow());
        if (!isRoutine)
        {
            await series.RequireOwnershipAsync(target, isCached: true, cancellationToken);
        }

        foreach (var listed in ReachableOf(row).Where(chain => !chain.IsAbandoned))
        {
            await NotingAsync(errors, $"{row.View.NodeName(listed.NodeId)}: ", async () =>
            {
                var chain = await CompareAsync(row, listed, witness, cancellationToken);
                if (chain.IsAbandoned)
                {
                    await DropAsync(row, chain, cancellationToken);
                    return;
                }

                if (chain.HasEnded)
                {
                    var seal = WalCommands.Spool(row.View, chain, Verb.Seal);
                    await agents.RunAsync(chain.NodeId, seal, cancellationToken);
                }

                var spool = await UploadAsync(target, stream, chain, cancellationToken);
                uploads.Add((chain, spool));
                if (spool.Span is null && chain.Received is not null)
                {
                    await row.ChangeAsync(next => WalChains.NoteLoss(next, chain.Id), cancellationToken);
                }
            });
        }

        if (isRoutine && uploads is [var only] && WalRounds.After(witness, only.Chain, only.Spool) is { } expected)
        {
            await NoteAsync(expected);
            return;
        }

        var catalog = uploads.Count == 0 ? witness : await ReadAsync(target, stream, cancellationToken);
        var expired = isRoutine ? [] : WalUploads.Expired(row.View, row.Value, catalog, time.GetUtcNow());
        var isLast = expired.Count == catalog.Snapshots.Count && expired.Count > 0;
        catalog.Snapshots.RemoveAll(expired.Contains);

        // A range is unlisted before it is removed. Only the last goes first, since the row goes with it.
        if (isLast)
        {
            await ForgetAsync(target, stream, expired, cancellationToken);
            await repositories.PruneAsync(target, stream.Repository(), cancellationToken);
        }

        await NoteAsync(catalog);
        foreach (var (chain, spool) in uploads)
        {
            await NotingAsync(errors, "", () => ShrinkAsync(row, chain, spool, catalog, cancellationToken));
        }

        await ForgetAsync(target, stream, isLast ? [] : expired, cancellationToken);

        Task NoteAsync(WalCatalog known) => row.ChangeAsync(next => Note(next, known), cancellationToken);

        void Note(WalStream next, WalCatalog known)
        {
            if (row.View.Find<BackupTarget>(BackupTarget.RowId)?.Access.Url == target.Access.Url)
            {
                WalUploads.Note(next, known, lastBase, uploads.Select(upload => upload.Spool), time.GetUtcNow());
            }
        }
    }

    private async Task<WalCatalog> ReadAsync(
        BackupTarget target, WalStream stream, CancellationToken cancellationToken) =>
        CatalogOf(stream, await repositories.ReadCachedAsync(target, stream.Repository(), cancellationToken));

    // Returns the chain as it is stored after its spool has been compared with the target.
    private async Task<WalChain> CompareAsync(
        WalRow row, WalChain chain, WalCatalog catalog, CancellationToken cancellationToken)
    {
        var command = WalCommands.Spool(row.View, chain, Verb.Inspect);
        command.Fork = WalWitness.ForkAt(catalog.LastUploadOf(chain.Id));
        var spool = await agents.RunAsync(chain.NodeId, command, cancellationToken);
        var lastBase = WalFacts.RecordOf(row.View, row.Value)?.LastGood?.Snapshot;
        await row.ChangeAsync(Judge, cancellationToken);
        return row.Value.Chains.FirstOrDefault(other => other.Id == chain.Id) ?? chain;

        void Judge(WalStream next) => WalWitness.Judge(next, catalog, spool, lastBase, time.GetUtcNow());
    }

    private async Task ForgetAsync(
        BackupTarget target, WalStream stream, List<BackupSnapshot> expired, CancellationToken cancellationToken)
    {
        var files = expired.Select(snapshot => snapshot.Contents?.FilesId ?? "").Where(id => id.Length > 0);
        List<string> ids = [.. expired.Select(snapshot => snapshot.Id), .. files];
        await repositories.OpenCached(target, stream.Repository()).ForgetAsync(ids, cancellationToken);
    }

    private async Task ShrinkAsync(
        WalRow row, WalChain chain, WalReply spool, WalCatalog catalog, CancellationToken cancellationToken)
    {
        if (!WalUploads.IsUploaded(catalog, spool.Span))
        {
            throw UseCaseException.Precondition(
                $"the leader does not find what {row.View.NodeName(chain.NodeId)} has uploaded");
        }

        if (chain.HasEnded)
        {
            await DropAsync(row, chain, cancellationToken);
            return;
        }

        var trim = WalCommands.Spool(row.View, chain, Verb.Trim);
        if (WalRounds.TrimOf(catalog, spool) is { } position)
        {
            trim.Position = position;
            var trimmed = await agents.RunAsync(chain.NodeId, trim, cancellationToken);
            await row.ChangeAsync(next => WalChains.Note(next, trimmed), cancellationToken);
        }
    }

    private async Task DropAsync(WalRow row, WalChain chain, CancellationToken cancellationToken)
    {
        await agents.RunAsync(chain.NodeId, WalCommands.Spool(row.View, chain, Verb.Drop), cancellationToken);
        await row.ChangeAsync(Remove, cancellationToken);

        void Remove(WalStream next)
        {
            if (next.Chains.FirstOrDefault(other => other.Id == chain.Id) is { } dropped)
            {
                next.Chains.Remove(dropped);
            }
        }
    }
}

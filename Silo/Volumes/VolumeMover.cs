using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>The leader's requests to the two nodes of a move. See docs/design/volumes.md.</summary>
internal sealed class VolumeMover(
    ISwarmStore store, IVolumeAgents agents, IRestoreAgents swaps, TimeProvider time, long term)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>One attempt to put all volumes in place on the target. The caller then switches the claims.</summary>
    public async Task AttemptAsync(OperationHandle handle, CancellationToken cancellationToken)
    {
        var move = await BeginAsync(handle, cancellationToken);
        await SwapAsync(handle, move, cancellationToken);

        // Before the claims switch, so that no cluster backup can bring back a source that does not know (VOL-12).
        foreach (var volume in move.Volumes)
        {
            if (CopyIdentities.SupersededBy(store.Current, move, volume) is { } mark)
            {
                await agents.SupersedeAsync(move.SourceNodeId, volume, mark, cancellationToken);
            }
        }
    }

    /// <summary>Ends the last attempt of a committed or rolled-back move, however long its target is down.</summary>
    public async Task CleanUpAsync(string id, CancellationToken cancellationToken)
    {
        while (store.Current.Find<VolumeOperation>(id) is { Swap: not null, IsLocking: false } move)
        {
            var write = await TryEndAsync(move, cancellationToken);
            if (write is not null)
            {
                await store.CommitAsync(write.UnderTerm(term), cancellationToken);
            }

            await time.DelayAsync(write is null ? RetryInterval : OperationHandle.PollInterval, cancellationToken);
        }
    }

    // Null if there is nothing new to store.
    private async Task<StoreTransaction?> TryEndAsync(VolumeOperation move, CancellationToken cancellationToken)
    {
        try
        {
            var isRemoved = store.Current.Find<Node>(move.TargetNodeId) is null;
            var reverted = isRemoved ? [] : await EndAsync(move, cancellationToken);
            return MoveSwaps.End(store.Current, Stored(), reverted);
        }
        catch (NodeStreamException e)
        {
            var next = Stored().Clone();
            if (next.Swap is null || next.Swap.Error == e.Message)
            {
                return null;
            }

            next.Swap.Error = e.Message;
            return new StoreTransaction().Update(next);
        }

        VolumeOperation Stored() => store.Current.Find<VolumeOperation>(move.Id) ?? move;
    }

    private async Task<VolumeOperation> BeginAsync(OperationHandle handle, CancellationToken cancellationToken)
    {
        // This write conflicts with any that the last attempt still has on its way, such as its commit.
        var move = handle.Current;
        await handle.CommitAsync((_, stored) => Write(stored.Clone()), cancellationToken);
        if (move.Swap is not null)
        {
            var reverted = await EndAsync(move, cancellationToken);
            await handle.CommitAsync((view, stored) => MoveSwaps.End(view, stored, reverted), cancellationToken);
        }

        var swap = new MoveSwap { Version = store.Current.Version };
        await handle.CommitAsync((_, stored) => Write(new(stored) { Swap = swap }), cancellationToken);
        return move;

        StoreTransaction Write(VolumeOperation next)
        {
            move = next;
            return new StoreTransaction().Update(next);
        }
    }

    private async Task SwapAsync(OperationHandle handle, VolumeOperation move, CancellationToken cancellationToken)
    {
        var staged = new List<StagedCopy>();
        foreach (var volume in move.Volumes)
        {
            var import = MoveSwaps.CommandOf(move, volume, Verb.Import);
            import.NeededBytes = handle.RemainingBytes;
            staged.Add(await agents.StageAsync(
                move.SourceNodeId, move.TargetNodeId, import, handle.AddProgress, cancellationToken));
        }

        await handle.CommitAsync((view, stored) => MoveSwaps.BeforeSwap(view, stored, staged), cancellationToken);
        foreach (var copy in staged)
        {
            var install = MoveSwaps.CommandOf(move, copy.Volume, Verb.Install);
            install.Labels.Add(copy.Labels);
            install.Identity = CopyIdentities.InstalledBy(store.Current, move, copy.Volume);
            var reply = await swaps.RunAsync(move.TargetNodeId, install, cancellationToken);
            if (reply.IsOutdated || reply.Content != RestoreContent.Restored)
            {
                throw new NodeStreamException($"the copy of volume {copy.Volume} was superseded", isTransient: true);
            }
        }
    }

    // Returns the volumes that have their former data again.
    private async Task<List<string>> EndAsync(VolumeOperation move, CancellationToken cancellationToken)
    {
        var reverted = new List<string>();
        foreach (var volume in move.Volumes.Where(_ => MoveSwaps.NeedsRevert(move)))
        {
            // A repeated revert finds no journal, so only the identity tells.
            var reply = await RunAsync(volume, Verb.Revert);
            if (reply.Identity?.Id != move.Id)
            {
                reverted.Add(volume);
            }
        }

        foreach (var volume in move.Volumes)
        {
            await RunAsync(volume, Verb.Finish);
        }

        return reverted;

        Task<RestoreReply> RunAsync(string volume, Verb verb) =>
            swaps.RunAsync(move.TargetNodeId, MoveSwaps.CommandOf(move, volume, verb), cancellationToken);
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>Passes a client's archive to its node, and leaves the rest of the restore to the leader.</summary>
internal sealed class ArchiveRestores(
    ISwarmStore store, RestorePlanner planner, RestoreWrites writes, RestoreAgents agents)
{
    public async Task<VolumeOperation> BeginAsync(
        VolumeOperation approved, LocalVolumeRequest request, NodeStream client, CancellationToken cancellationToken)
    {
        var archive = new ArchiveImport(approved, request.DiscardsFormer);
        var restore = (await planner.PlanAsync(archive, cancellationToken)).OnlyRestore();
        var row = restore.Rows[0];
        var isStored = false;
        string? error = null;
        try
        {
            var command = RestoreCommands.Of(store.Current, row, Verb.Import);
            await agents.ImportAsync(row.TargetNodeId, command, client, StoreAsync, cancellationToken);
        }
        catch (NodeStreamException e) when (isStored)
        {
            error = e.Message;
        }

        await writes.EndImportAsync(row.Id, error, CancellationToken.None);
        return row.AsOperation();

        async Task StoreAsync()
        {
            await writes.BeginAsync(restore, CancellationToken.None);
            isStored = true;
        }
    }
}

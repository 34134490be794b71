using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Checks and stores upgrades. Refusals are <see cref="UseCaseException"/>s.</summary>
public sealed class UpgradeWrites(
    ISwarmStore store, RestoreWrites restores, IRestoreAgents agents, IIdSource ids, TimeProvider time)
{
    /// <summary>Stores an upgrade for the leader to carry out, and returns its rows.</summary>
    public async Task<List<VolumeRestore>> BeginAsync(
        UpgradeDatabaseRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var plans = new UpgradePlans(view, request);
        var task = plans.FindServer();
        RestoreReply reply;
        try
        {
            reply = await agents.RunAsync(task.NodeId, UpgradeCommands.InspectionOf(task), cancellationToken);
        }
        catch (NodeStreamException e)
        {
            throw plans.Refusal(e.Message);
        }

        var rows = new UpgradePlans(store.Current, request).RowsOf(reply.Upgrade.Facts, ids, time.GetUtcNow());
        await restores.InspectAsync(rows, cancellationToken);
        return await restores.BeginAsync(rows, cancellationToken);
    }
}

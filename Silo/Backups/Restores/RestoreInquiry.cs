using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>All the I/O that the plan of a restore needs.</summary>
internal sealed class RestoreInquiry(
    CatalogReader catalogs,
    IVolumeAgents volumes,
    IBackupAgents backups,
    IRestoreAgents restores,
    MachineProbes machines,
    SilentNodes silent) : IRestoreInquiry
{
    public Task AwaitNodesAsync(IEnumerable<string> nodeIds, CancellationToken cancellationToken) =>
        silent.WaitAsync(nodeIds, cancellationToken);

    public async Task<object> AnswerAsync(StoreView view, Question question, CancellationToken cancellationToken) =>
        question switch
        {
            BackupsQuestion asked => await catalogs.ReadAsync(view, asked.Row, asked.Wish, cancellationToken),
            ImageQuestion asked => await CheckAsync(asked, cancellationToken),
            VolumesQuestion asked => await volumes.InspectAsync(asked.NodeId, asked.Names, false, cancellationToken),
            RoomQuestion asked => await volumes.MakeRoomAsync(asked.NodeId, asked.Bytes, cancellationToken),
            MachineQuestion asked => await machines.ProbeAsync(view, asked.NodeId, cancellationToken),
            ServerQuestion asked => await InspectAsync(asked, cancellationToken),
        };

    private async Task<ImageVerdict> CheckAsync(ImageQuestion image, CancellationToken cancellationToken)
    {
        try
        {
            return new ImageFits((await backups.RunAsync(image.NodeId, image.Check, cancellationToken)).Directories);
        }
        catch (NodeStreamException e)
        {
            return e.IsTransient ? new ImageUnchecked(e.Message) : new ImageUnfit(e.Message);
        }
    }

    private async Task<ServerFacts> InspectAsync(ServerQuestion server, CancellationToken cancellationToken) =>
        (await restores.RunAsync(server.Task.NodeId, server.Inspection, cancellationToken)).Upgrade.Facts;
}

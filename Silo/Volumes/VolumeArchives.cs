using Google.Protobuf.Collections;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>Backups and restores, on the manager that the client is connected to. If that manager dies, the leader restarts the users when the lease expires.</summary>
internal sealed class VolumeArchives(
    ISwarmStore store, VolumeOperations operations, VolumeAgents agents, ArchiveRestores restores, TimeProvider time)
{
    public async Task BackupAsync(NodeStream client, CancellationToken cancellationToken)
    {
        var request = await client.ReceiveAsync<LocalVolumeRequest>(cancellationToken);
        await UserCall.RecordStartAsync($"volume {request.Volume}");
        if (LocalMounts.IsBind(request.Volume))
        {
            throw UseCaseException.Invalid($"{request.Volume} is a bind mount; use \"swarmctl backup run\"");
        }

        var backup = await operations.CheckAsync(Type.Backup, request, cancellationToken);
        if (request.Live)
        {
            await agents.ExportAsync(backup.SourceNodeId, request.Volume, isLive: true, client, _ => { }, cancellationToken);
            backup.Phase = VolumeOperation.Types.Phase.Done;
        }
        else
        {
            backup = await WhileStoppedAsync(
                backup, request, (handle, stop) => agents.ExportAsync(backup.SourceNodeId, request.Volume, isLive: false, client, handle.AddProgress, stop), cancellationToken);
        }

        await client.SendAsync(backup, cancellationToken);
    }

    /// <summary>The archive is staged first, so a bad one stops nothing. After that, the restore no longer depends on the client.</summary>
    public async Task RestoreAsync(NodeStream client, CancellationToken cancellationToken)
    {
        var request = await client.ReceiveAsync<LocalVolumeRequest>(cancellationToken);
        await UserCall.RecordStartAsync($"volume {request.Volume}");
        var restore = await operations.CheckAsync(Type.Restore, request, cancellationToken);
        var begun = await restores.BeginAsync(restore, request, client, cancellationToken);
        await client.SendAsync(begun, cancellationToken);
    }

    /// <summary>Stops a volume's users for work that has its own time limits, and starts them again.</summary>
    public async Task RunStoppedAsync(
        Type type,
        LocalVolumeRequest request,
        Func<VolumeOperation, CancellationToken, Task> work,
        CancellationToken cancellationToken)
    {
        var approved = await operations.CheckAsync(type, request, cancellationToken);
        await WhileStoppedAsync(approved, request, RunAsync, cancellationToken);

        Task RunAsync(OperationHandle handle, CancellationToken stop)
        {
            handle.MayStall = true;
            return work(handle.Current, stop);
        }
    }

    private async Task<VolumeOperation> WhileStoppedAsync(
        VolumeOperation approved, LocalVolumeRequest request, Func<OperationHandle, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        var handle = new OperationHandle(store, time, (await operations.StartAsync(approved, request, cancellationToken)).Id, term: 0);
        try
        {
            await handle.CopyAsync(stop => work(handle, stop), cancellationToken);
            await handle.CompleteAsync(cancellationToken);
            return handle.Current;
        }
        catch (Exception e) when (e is NodeStreamException or UseCaseException or OperationCanceledException)
        {
            await handle.RollBackAsync(
                e is OperationCanceledException ? "the client disconnected" : e.Message, CancellationToken.None);
            throw;
        }
    }
}

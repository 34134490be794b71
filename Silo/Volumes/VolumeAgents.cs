using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.Streams;
using Verb = SwarmOrleans.Contracts.VolumeCommand.Types.Verb;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>The manager's side of the volume protocol.</summary>
internal sealed class VolumeAgents(INodeStreams streams, TimeProvider time) : IVolumeAgents
{
    // Measuring or deleting millions of files takes minutes.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(10);

    public Task<NodeVolumes> InspectAsync(string nodeId, IEnumerable<string> volumes, bool measure, CancellationToken cancellationToken) =>
        AskAsync<NodeVolumes>(nodeId, new VolumeCommand { Verb = Verb.Inspect, Volumes = { volumes }, Measure = measure }, cancellationToken);

    public async Task<long> MakeRoomAsync(string nodeId, long bytes, CancellationToken cancellationToken)
    {
        var command = new VolumeCommand { Verb = Verb.Inspect, NeededBytes = bytes };
        return (await AskAsync<NodeVolumes>(nodeId, command, cancellationToken)).FreeBytes;
    }

    public Task RemoveAsync(string nodeId, string volume, CancellationToken cancellationToken) =>
        AskAsync<Empty>(nodeId, new VolumeCommand { Verb = Verb.Remove, Volumes = { volume } }, cancellationToken);

    public Task SupersedeAsync(string nodeId, string volume, CopyIdentity mark, CancellationToken cancellationToken)
    {
        var command = new VolumeCommand { Verb = Verb.Supersede, Volumes = { volume }, Identity = mark };
        return AskAsync<Empty>(nodeId, command, cancellationToken);
    }

    public async Task<StagedCopy> StageAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken)
    {
        using var source = await streams.OpenAsync(sourceNodeId, VolumeStreams.Protocol, cancellationToken);
        var exported = await BeginExportAsync(source, import.Volume, isLive: false, cancellationToken);
        using var target = await streams.OpenAsync(targetNodeId, BackupNames.RestoreProtocol, cancellationToken);
        await target.SendAsync(import, cancellationToken);
        await target.RequestAsync<ArchiveSummary>(
            stop => source.RelayArchiveAsync(target, progress, stop), cancellationToken);
        await target.SendAsync(new Empty(), cancellationToken);
        var reply = await RestoreAgents.ReceiveAsync(target, cancellationToken);
        return new StagedCopy(import.Volume, exported.Labels, reply.Identity);
    }

    /// <summary>Sends a volume's archive to <paramref name="destination"/>.</summary>
    public async Task ExportAsync(string nodeId, string volume, bool isLive, NodeStream destination, Action<int> progress, CancellationToken cancellationToken)
    {
        using var source = await streams.OpenAsync(nodeId, VolumeStreams.Protocol, cancellationToken);
        await BeginExportAsync(source, volume, isLive, cancellationToken);
        await source.RelayArchiveAsync(destination, progress, cancellationToken);
    }

    private static async Task<NodeVolume> BeginExportAsync(NodeStream source, string volume, bool isLive, CancellationToken cancellationToken)
    {
        await source.SendAsync(new VolumeCommand { Verb = Verb.Export, Volumes = { volume }, Force = isLive }, cancellationToken);
        return await source.ReceiveAsync<NodeVolume>(cancellationToken);
    }

    private async Task<T> AskAsync<T>(string nodeId, VolumeCommand command, CancellationToken cancellationToken)
        where T : IMessage<T>, new()
    {
        using var timeout = new CancellationTokenSource(ReplyTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var stream = await streams.OpenAsync(nodeId, VolumeStreams.Protocol, either.Token);
            await stream.SendAsync(command, either.Token);
            return await stream.ReceiveAsync<T>(either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new NodeStreamException($"node {nodeId} timed out", isTransient: true);
        }
    }
}

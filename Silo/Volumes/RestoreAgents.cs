using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>The manager's side of the restore protocol.</summary>
internal sealed class RestoreAgents(INodeStreams streams) : IRestoreAgents
{
    public async Task<RestoreReply> RunAsync(string nodeId, RestoreCommand command, CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, BackupNames.RestoreProtocol, cancellationToken);
        await SendAsync(stream, command, cancellationToken);
        await SpoolRelay.SendAsync(streams, stream, command, cancellationToken);
        var reply = await ReceiveAsync(stream, cancellationToken);
        if (command.Verb != RestoreCommand.Types.Verb.Download || reply.CalculateSize() > 0)
        {
            return reply;
        }

        // The repository has not delivered the snapshot, and the agent's error follows.
        try
        {
            return await stream.ReceiveAsync<RestoreReply>(cancellationToken);
        }
        catch (NodeStreamException e)
        {
            throw new ResticException(ResticError.Other, e.Message);
        }
    }

    /// <summary>Relays an archive. The node keeps it only once <paramref name="accept"/> has returned.</summary>
    public async Task ImportAsync(
        string nodeId,
        RestoreCommand command,
        NodeStream source,
        Func<Task> accept,
        CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, BackupNames.RestoreProtocol, cancellationToken);
        await stream.SendAsync(command, cancellationToken);
        await stream.RequestAsync<ArchiveSummary>(
            stop => source.RelayArchiveAsync(stream, _ => { }, stop), cancellationToken);
        await accept();
        await stream.SendAsync(new Empty(), CancellationToken.None);
        await ReceiveAsync(stream, CancellationToken.None);
    }

    private static async Task SendAsync(NodeStream stream, RestoreCommand command, CancellationToken cancellationToken)
    {
        if (command.Upgrade is not { } upgrade)
        {
            await stream.SendAsync(command, cancellationToken);
            return;
        }

        await stream.SendAsync(new RestoreCommand(command) { Upgrade = new UpgradeCommand() }, cancellationToken);
        foreach (var frame in upgrade.ToByteArray().Chunk(NodeStream.FrameBytes))
        {
            await stream.WriteAsync(frame, cancellationToken);
        }

        await stream.EndDataAsync(cancellationToken);
    }

    /// <summary>Receives the reply, and ends the exchange.</summary>
    public static async Task<RestoreReply> ReceiveAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var reply = await stream.ReceiveAsync<RestoreReply>(cancellationToken);
        try
        {
            await stream.SendAsync(new Empty(), cancellationToken);
        }
        catch (NodeStreamException)
        {
            // The work is done.
        }

        return reply;
    }
}

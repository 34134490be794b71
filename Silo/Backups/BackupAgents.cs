using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Stops the tasks of a backup's volumes, runs <paramref name="copy"/>, and starts them again.</summary>
internal delegate Task WhileStopped(Func<CancellationToken, Task> copy, CancellationToken cancellationToken);

/// <summary>The agents' part of backups. Failures are <see cref="NodeStreamException"/>s.</summary>
internal interface IBackupAgents
{
    /// <summary>Runs a command. The errors of single volumes are in the reply.</summary>
    Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken);

    /// <summary>Runs a BACKUP in the mode STOP from a staged copy, unless the node lacks the room.</summary>
    Task<BackupReply> RunStagedAsync(
        string nodeId, BackupCommand command, WhileStopped whileStopped, CancellationToken cancellationToken);
}

/// <summary>The manager's side of the backup protocol.</summary>
internal sealed class BackupAgents(INodeStreams streams) : IBackupAgents
{
    public async Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, BackupNames.Protocol, cancellationToken);
        var reply = await AskAsync(stream, command, cancellationToken);
        await EndAsync(stream, cancellationToken);
        return reply;
    }

    public async Task<BackupReply> RunStagedAsync(
        string nodeId, BackupCommand command, WhileStopped whileStopped, CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, BackupNames.Protocol, cancellationToken);
        var reply = await AskAsync(stream, command, cancellationToken);
        if (reply.IsStaged)
        {
            await whileStopped(stop => ExchangeAsync(stream, new Empty(), stop), cancellationToken);
            reply = await ExchangeAsync(stream, new Empty(), cancellationToken);
        }

        await EndAsync(stream, cancellationToken);
        return reply;
    }

    private static async Task EndAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        try
        {
            await stream.SendAsync(new CopyIdentity(), cancellationToken);
        }
        catch (NodeStreamException)
        {
            // The work is done.
        }
    }

    // An agent knows no series, and takes the owner as restic's host.
    private static Task<BackupReply> AskAsync(
        NodeStream stream, BackupCommand command, CancellationToken cancellationToken)
    {
        var sent = command.Clone();
        foreach (var snapshot in sent.Items.Select(item => item.Snapshot))
        {
            snapshot.Owner = BackupSeries.HostOf(snapshot);
            snapshot.Series = 0;
        }

        return ExchangeAsync(stream, sent, cancellationToken);
    }

    private static async Task<BackupReply> ExchangeAsync(
        NodeStream stream, IMessage message, CancellationToken cancellationToken)
    {
        await stream.SendAsync(message, cancellationToken);
        var reply = await stream.ReceiveAsync<BackupReply>(cancellationToken);
        if (reply.Error.Length > 0)
        {
            throw new NodeStreamException(reply.Error, reply.IsTransient);
        }

        return reply;
    }
}

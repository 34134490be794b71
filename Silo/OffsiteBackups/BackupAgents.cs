using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The agents' part of backups. Failures are <see cref="NodeStreamException"/>s.</summary>
internal interface IBackupAgents
{
    /// <summary>Runs a command other than RESTORE. The errors of single volumes are in the reply.</summary>
    Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken);

    /// <summary>Runs a RESTORE up to its installation.</summary>
    Task<IStagedVolume> StageAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken);
}

/// <summary>The manager's side of the backup protocol.</summary>
internal sealed class BackupAgents(INodeStreams streams) : IBackupAgents
{
    public async Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, BackupNames.Protocol, cancellationToken);
        var reply = await AskAsync(stream, command, cancellationToken);
        try
        {
            await stream.SendAsync(new CopyIdentity(), cancellationToken);
        }
        catch (NodeStreamException)
        {
            // The work is done.
        }

        return reply;
    }

    public async Task<IStagedVolume> StageAsync(
        string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        var stream = await streams.OpenAsync(nodeId, BackupNames.Protocol, cancellationToken);
        try
        {
            await AskAsync(stream, command, cancellationToken);
            return new Staged(stream);
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private static async Task<BackupReply> AskAsync(
        NodeStream stream, BackupCommand command, CancellationToken cancellationToken)
    {
        await stream.SendAsync(command, cancellationToken);
        var reply = await stream.ReceiveAsync<BackupReply>(cancellationToken);
        if (reply.Error.Length > 0)
        {
            throw new NodeStreamException(reply.Error, reply.IsTransient);
        }

        return reply;
    }

    private sealed class Staged(NodeStream stream) : IStagedVolume
    {
        public async Task InstallAsync(CopyIdentity? identity, CancellationToken cancellationToken)
        {
            await stream.SendAsync(identity ?? new CopyIdentity(), cancellationToken);
            await stream.ReceiveAsync<Empty>(cancellationToken);
        }

        public void Dispose() => stream.Dispose();
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.LocalVolumes;

/// <summary>Passes the WAL that only spools have to the node that replays it (BAK-104).</summary>
internal static class SpoolRelay
{
    /// <summary>Follows a restore's command on its stream.</summary>
    public static async Task SendAsync(
        INodeStreams streams, NodeStream replayer, RestoreCommand command, CancellationToken cancellationToken)
    {
        var parts = command.Backup?.Items.FirstOrDefault()?.Snapshot?.Replay?.Parts ?? [];
        foreach (var part in parts.Where(part => part.NodeId.Length > 0))
        {
            var protocol = StreamNames.Wal;
            using var spool = await streams.OpenAsync(part.NodeId, protocol, cancellationToken);
            var export = new WalCommand
            {
                Verb = WalCommand.Types.Verb.Export,
                ChainId = part.ChainId,
                Position = part.Start,
            };
            await spool.SendAsync(export, cancellationToken);
            await replayer.RequestAsync<Empty>(stop => PassAsync(spool, replayer, stop), cancellationToken);
        }
    }

    private static async Task PassAsync(NodeStream spool, NodeStream replayer, CancellationToken cancellationToken)
    {
        while (true)
        {
            var frame = await spool.ReadFrameAsync(cancellationToken);
            if (frame is not { Error: null })
            {
                // The next attempt finds an upload if the spool has gone meanwhile.
                var cause = frame?.Error.Text ?? "lost the connection to the node with its WAL";
                throw new NodeStreamException(cause, isTransient: true);
            }

            var isLast = frame.EndOfData;
            await replayer.WriteFrameAsync(frame, cancellationToken);
            if (isLast)
            {
                return;
            }
        }
    }
}

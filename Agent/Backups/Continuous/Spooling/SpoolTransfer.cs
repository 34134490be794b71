using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Both ends of the way from a spool to a replay, which does not pass the target (BAK-104).</summary>
internal static class SpoolTransfer
{
    /// <summary>The parts of a command's replay that follow it on its stream.</summary>
    public static List<WalPart> PartsOf(RestoreCommand command)
    {
        var parts = command.Backup?.Items.FirstOrDefault()?.Snapshot?.Replay?.Parts ?? [];
        return [.. parts.Where(part => part.NodeId.Length > 0)];
    }

    /// <summary>Serves EXPORT. Segments only grow, so it waits for no upload, which a target can stall.</summary>
    public static async Task SendAsync(
        NodeSpools spools, WalCommand command, NodeStream stream, CancellationToken cancellationToken)
    {
        var reply = await spools.UseAsync(command.ChainId, spool => spool.Inspect(), cancellationToken);
        if (reply.Span is not { } span || span.Start > command.Position)
        {
            throw new BackupException("the spool no longer has that WAL", isTransient: true);
        }

        using var files = await spools.DirectoryAsync(command.ChainId, cancellationToken);
        var layout = new WalLayout(span.Server);
        var buffer = new byte[NodeStream.FrameBytes];
        for (var at = layout.SegmentOf(command.Position); at < span.End; at += layout.SegmentBytes)
        {
            await using var file = File.OpenRead(Path.Combine(files.KeptPath, layout.NameOf(at)));
            var header = new SpoolFile { Name = layout.NameOf(at), SizeBytes = file.Length };
            await stream.SendAsync(header, cancellationToken);
            for (var left = header.SizeBytes; left > 0; left -= buffer.Length)
            {
                var chunk = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
                await file.ReadExactlyAsync(chunk, cancellationToken);
                await stream.WriteAsync(chunk, cancellationToken);
            }
        }

        await stream.EndDataAsync(cancellationToken);
        await stream.DrainAsync(cancellationToken);
    }

    /// <summary>Receives one spool's segments into a new directory.</summary>
    public static async Task ReceiveAsync(
        NodeStream stream, string directory, DiskBudget disks, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(directory);
        var frame = await stream.ReadFrameAsync(cancellationToken);
        while (frame is not { EndOfData: true })
        {
            var header = frame is { HasControl: true } ? SpoolFile.Parser.ParseFrom(frame.Control) : new SpoolFile();
            if (!WalLayout.IsSegmentName(header.Name))
            {
                throw new BackupException("the WAL of a spool has not arrived whole");
            }

            await disks.MakeRoomAsync(directory, DiskUse.Restore, header.SizeBytes, cancellationToken);
            disks.Require(directory, DiskUse.Restore, header.SizeBytes);
            await using var file = File.Create(Path.Combine(directory, header.Name));
            while (file.Position < header.SizeBytes && await stream.ReadAsync(cancellationToken) is { } data)
            {
                await file.WriteAsync(data.Memory, cancellationToken);
            }

            frame = await stream.ReadFrameAsync(cancellationToken);
        }

        await stream.SendAsync(new Empty(), cancellationToken);
    }
}

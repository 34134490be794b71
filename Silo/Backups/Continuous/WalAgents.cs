using System.Threading.Channels;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Asks the server for its position, and then the receiver whether it has reached that.</summary>
internal delegate Task<WalReply> WalProbe(CancellationToken cancellationToken);

/// <summary>The agents' part of continuous backups. Failures are <see cref="NodeStreamException"/>s.</summary>
internal interface IWalAgents
{
    /// <summary>Runs a command other than SEND and RECEIVE.</summary>
    Task<WalReply> RunAsync(string nodeId, WalCommand command, CancellationToken cancellationToken);

    /// <summary>Joins a RECEIVE to its SEND for as long as <paramref name="supervise"/> runs.</summary>
    Task RelayAsync(
        string serverNodeId,
        string receiverNodeId,
        WalCommand receive,
        Func<WalProbe, CancellationToken, Task> supervise,
        CancellationToken cancellationToken);
}

/// <summary>The manager opens both ends of a relay, so no node can ask for a server's WAL (BAK-90).</summary>
internal sealed class WalAgents(INodeStreams streams) : IWalAgents
{
    private static readonly string Protocol = StreamNames.Wal;

    public async Task<WalReply> RunAsync(string nodeId, WalCommand command, CancellationToken cancellationToken)
    {
        using var stream = await streams.OpenAsync(nodeId, Protocol, cancellationToken);
        await stream.SendAsync(command, cancellationToken);
        var reply = await stream.ReceiveAsync<WalReply>(cancellationToken);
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

    public async Task RelayAsync(
        string serverNodeId,
        string receiverNodeId,
        WalCommand receive,
        Func<WalProbe, CancellationToken, Task> supervise,
        CancellationToken cancellationToken)
    {
        using var receiver = await streams.OpenAsync(receiverNodeId, Protocol, cancellationToken);
        await receiver.SendAsync(receive, cancellationToken);
        await receiver.ReceiveAsync<WalReply>(cancellationToken);
        using var server = await streams.OpenAsync(serverNodeId, Protocol, cancellationToken);
        await server.SendAsync(new WalCommand(receive) { Verb = WalCommand.Types.Verb.Send }, cancellationToken);
        var replies = Channel.CreateBounded<WalReply>(1);
        await LoopGroup.RunAsync(cancellationToken, PassWalAsync, PassRepliesAsync, s => supervise(ProbeAsync, s));

        async Task<WalReply> ProbeAsync(CancellationToken stop)
        {
            await server.SendAsync(new Empty(), stop);
            return await replies.Reader.ReadAsync(stop);
        }

        async Task PassWalAsync(CancellationToken stop)
        {
            while (true)
            {
                await receiver.WriteFrameAsync(Require(await server.ReadFrameAsync(stop), "server"), stop);
            }
        }

        async Task PassRepliesAsync(CancellationToken stop)
        {
            while (true)
            {
                var frame = Require(await receiver.ReadFrameAsync(stop), "receiver");
                if (frame.HasControl)
                {
                    replies.Writer.TryWrite(WalReply.Parser.ParseFrom(frame.Control));
                }
                else
                {
                    await server.WriteFrameAsync(frame, stop);
                }
            }
        }
    }

    private static StreamFrame Require(StreamFrame? frame, string peer)
    {
        if (frame is not { Error: null })
        {
            var cause = frame?.Error.Text ?? $"lost the connection to the {peer}'s node";
            throw new NodeStreamException(cause, isTransient: true);
        }

        return frame;
    }
}
